package node

import (
	"context"
	"io"
	"log/slog"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
)

// NewLog returns the logger of a process with settings that passed Check.
func NewLog(w io.Writer, s *config.Config) *slog.Logger {
	log := telemetry.NewLogger(w, logConfig(s))
	levels := telemetry.LevelsOf(log)
	for _, m := range s.LogLevels() {
		if err := levels.Set(m.Module, m.Level); err != nil {
			log.Error("log level ignored", telemetry.KeyErr, err)
		}
	}
	for _, note := range s.Notes() {
		log.Info("configuration checked", "note", note)
	}
	return log
}

func logConfig(s *config.Config) telemetry.LogConfig {
	out := telemetry.DefaultLogConfig()
	if s.Logging.LogEncoder == "json" {
		out.Format = "json"
	}
	out.Modules = LogModules()
	out.Level, _ = telemetry.ParseLevel(s.Smeshery.LogLevel) // it is valid: see Check
	return out
}

// root is the import path of the program's packages.
const root = "github.com/smeshery/smeshery/"

// LogModules maps the modules that have their own log level to packages: go-spacemesh's
// modules (spec 09 §11.4), with the packages that do their work here, and the services. The
// levels of modules that share a package change together.
func LogModules() telemetry.Modules {
	const (
		activation           = "services/activation"
		validator, scheduler = activation + "/internal/validator", activation + "/internal/scheduler"
		smeshing, intake     = scheduler + "/smeshing", validator + "/intake"
		engine, blocks       = "services/consensus/internal/engine", "services/consensus/internal/blocks"
	)
	out := telemetry.Modules{
		"atxBuilder": {smeshing}, "nipostBuilder": {smeshing, scheduler + "/poets"},
		"atxHandler": {activation, validator, intake}, "nipostValidator": {intake}, "malfeasance": {intake},
		"poetDb": {scheduler + "/poets"}, "postService": {scheduler + "/postservice"},
		"post":   {"services/post-worker", scheduler + "/tasks"},
		"beacon": {"services/consensus/internal/beacons"},
		"hare":   {"services/consensus/internal/hare"}, "hareOracle": {engine},
		"mesh": {"services/consensus", engine}, "trtl": {engine},
		"proposalListener": {engine}, "proposalStore": {engine},
		"proposalBuilder": {"services/consensus/internal/proposing"}, "blockHandler": {engine},
		"blockGenerator": {blocks}, "blockCert": {blocks, engine},
		"conState": {"services/state"}, "executor": {"services/state"},
		"txHandler": {"services/state"}, "vm": {"services/state"},
		"p2p": {"services/gossip"}, "fetcher": {"services/gossip"},
		"sync":                    {"services/gossip"},
		contract.BootstrapService: {"services/consensus/internal/bootstrap", "services/bootstrap"},
		"clock":                   {"internal/platform/clock"}, "timesync": {"services/gossip"},
		"stateDb":  {"internal/platform/store"},
		"cachedDb": {"internal/platform/store"}, "grpc": {"services/api-gateway"},
		contract.PoetService: {"services/poet"},
	}
	var all []string
	for _, paths := range out {
		for i := range paths {
			paths[i] = root + paths[i]
		}
		all = append(all, paths...)
	}
	slices.Sort(all)
	all = slices.Compact(all)
	for _, m := range live() {
		paths := out[m.name]
		for _, path := range all {
			belongsToService := strings.HasPrefix(path+"/", root+"services/"+m.name+"/")
			if belongsToService && !slices.Contains(paths, path) {
				paths = append(paths, path)
			}
		}
		out[m.name] = paths
	}
	out["app"] = []string{""} // everything else
	return out
}

// logOf returns a service's logger. It also sends errors to the API's error stream.
func (n *Node) logOf(service string) *slog.Logger {
	return slog.New(&serviceLog{Handler: telemetry.ForService(n.log, service).Handler(), node: n})
}

type serviceLog struct {
	slog.Handler
	node *Node
}

// Handle implements slog.Handler.
func (l *serviceLog) Handle(ctx context.Context, r slog.Record) error {
	if r.Level >= slog.LevelError {
		if api := l.node.api(); api != nil {
			_ = api.Log(slog.DiscardHandler).Handle(ctx, r) // only for the API's clients
		}
	}
	return l.Handler.Handle(ctx, r)
}

// WithAttrs implements slog.Handler.
func (l *serviceLog) WithAttrs(attrs []slog.Attr) slog.Handler {
	return &serviceLog{l.Handler.WithAttrs(attrs), l.node}
}

// WithGroup implements slog.Handler.
func (l *serviceLog) WithGroup(name string) slog.Handler {
	return &serviceLog{l.Handler.WithGroup(name), l.node}
}

// api returns the gateway of this process, or nil.
func (n *Node) api() *apigateway.Service {
	n.mu.Lock()
	defer n.mu.Unlock()
	s, _ := n.running[contract.APIService].service.(*apigateway.Service)
	return s
}

// followLogLevels applies the log levels that operators set at any gateway, until ctx ends.
func followLogLevels(ctx context.Context, w wiring) error {
	_, err := bus.Subscribe(ctx, w.bus, contract.LogLevels(), bus.Queue{Length: 16},
		func(_ context.Context, l contract.LogLevel) { w.setLogLevel(l) })
	return err
}

func (w *wiring) setLogLevel(l contract.LogLevel) {
	if err := w.levels.Set(l.Module, l.Level); err != nil {
		w.log.Warn("log level ignored", telemetry.KeyErr, err)
		return
	}
	w.log.Info("log level changed", "module", l.Module, "to", l.Level)
}
