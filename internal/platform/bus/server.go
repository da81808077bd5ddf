package bus

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"

	natsd "github.com/nats-io/nats-server/v2/server"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
)

// ServerConfig describes an embedded NATS server.
type ServerConfig struct {
	// Name is shown by NATS tools.
	Name string
	// StoreDir is the directory for the streams. The default is a temporary directory, which
	// is deleted with the server.
	StoreDir string
	// Log is for the server's warnings and errors; optional.
	Log *slog.Logger
}

// Server is an embedded NATS server with an account for each service. Only this process can connect.
type Server struct {
	ns       natsServer
	keys     Keys
	storeDir string
	temp     string
	log      *slog.Logger
	once     sync.Once
	tasks    *actor.Group
	// refused is notified of each message that a stream has not stored.
	refused actor.Signal
	// readers has the functions that end the readers of streams.
	readers callbacks
}

// embeddedLogin limits a login at an embedded server. With the 2 s of NATS, a node on an overloaded machine would
// fail to start.
const embeddedLogin = time.Minute

// StartServer starts an embedded server and creates its streams.
func StartServer(cfg ServerConfig) (*Server, error) {
	keys, err := NewKeys()
	if err != nil {
		return nil, err
	}
	users, err := keys.users()
	if err != nil {
		return nil, err
	}
	s := &Server{keys: keys, log: cfg.Log}
	if s.log == nil {
		s.log = slog.New(slog.DiscardHandler)
	}
	var running context.Context
	s.tasks, running = actor.NewGroup(context.Background())
	opts := &natsd.Options{
		ServerName: cfg.Name,
		DontListen: true,
		Nkeys:      users,
		NoSigs:     true,
		NoLog:      cfg.Log == nil,
		JetStream:  true,
		StoreDir:   cfg.StoreDir,
		MaxPending: 256 << 20,

		AuthTimeout: embeddedLogin.Seconds(),
	}
	if cfg.StoreDir == "" {
		dir, err := os.MkdirTemp("", "smeshery-nats-")
		if err != nil {
			return nil, fmt.Errorf("directory for streams: %w", err)
		}
		s.temp = dir
		opts.StoreDir = dir
	} else if err := dropConsumers(cfg.StoreDir); err != nil {
		return nil, fmt.Errorf("start nats: %w", err)
	}
	s.storeDir = opts.StoreDir
	ns, err := natsd.NewServer(opts)
	if err != nil {
		s.removeTemp()
		return nil, fmt.Errorf("start nats: %w", err)
	}
	if cfg.Log != nil {
		const debug, trace, systemTrace = false, false, false
		ns.SetLoggerV2(serverLog{cfg.Log}, debug, trace, systemTrace)
	}
	s.ns = ns
	if err := s.start(running); err != nil {
		s.Stop()
		return nil, fmt.Errorf("start nats: %w", err)
	}
	return s, nil
}

func (s *Server) start(ctx context.Context) error {
	s.ns.Start()
	if !s.ns.ReadyForConnections(20 * time.Second) {
		return errors.New("not ready for connections in 20 s")
	}
	if !s.ns.JetStreamEnabled() {
		return fmt.Errorf("JetStream cannot use %s; check that it is writable, and not in use by another process",
			s.storeDir)
	}
	if err := s.makeStreams(); err != nil {
		return err
	}
	s.tasks.Spawn(func() { actor.Supervisor{Log: s.log}.Supervise(ctx, "repair", s.repair) })
	return nil
}

func (s *Server) makeStreams() error {
	c, err := Connect(Config{Service: contract.SupervisorAccount, Server: s}, Deps{})
	if err != nil {
		return err
	}
	defer c.Close()
	return c.createStreams(context.Background())
}

// Stop stops the server and waits for it. It may be called more than once.
func (s *Server) Stop() {
	s.once.Do(func() {
		s.tasks.Stop()
		s.ns.Shutdown()
		s.ns.WaitForShutdown()
		s.removeTemp()
	})
}

func (s *Server) removeTemp() {
	if s.temp != "" {
		_ = os.RemoveAll(s.temp)
	}
}

// serverLog writes the server's logs to slog. Notices have the level debug.
type serverLog struct{ log *slog.Logger }

func (l serverLog) Noticef(f string, v ...any) { l.log.Debug(fmt.Sprintf(f, v...)) }
func (l serverLog) Warnf(f string, v ...any)   { l.log.Warn(fmt.Sprintf(f, v...)) }
func (l serverLog) Fatalf(f string, v ...any)  { l.log.Error(fmt.Sprintf(f, v...)) }
func (l serverLog) Errorf(f string, v ...any)  { l.log.Error(fmt.Sprintf(f, v...)) }
func (l serverLog) Debugf(f string, v ...any)  { l.log.Debug(fmt.Sprintf(f, v...)) }
func (l serverLog) Tracef(f string, v ...any)  { l.log.Debug(fmt.Sprintf(f, v...)) }
