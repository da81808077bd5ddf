package split

import (
	"context"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/internal/tools/process"
)

// Service is a service to run.
type Service struct {
	Name     string
	Replicas int
}

// Config configures a network of several processes.
type Config struct {
	// Dir is the data directory; the caller must have locked it.
	Dir string
	// Program is the path of the smeshery binary.
	Program string
	// Args are the flags of `smeshery run` for all processes.
	Args []string
	// ProcessArgs returns further flags for one process; may be nil.
	ProcessArgs func(name string) []string
	Services    []Service
	Schemas     []store.Schema
	// Prepare is called with the migrated database, logged in as its owner, before services
	// start; may be nil.
	Prepare func(ctx context.Context, url string) error
	// Notify reports events to the user, such as restarts.
	Notify func(format string, args ...any)
	Log    *slog.Logger
}

// Split is a running network.
type Split struct {
	DB  *store.DB
	Bus *bus.Conn
	// Processes by name: nats-server, consensus-1, consensus-2 …
	Processes []*process.Process
	// URL is the database with the login of its owner. Services use their own roles.
	URL         string
	NATS        *bus.Program
	database    *postgres.Supervised
	failed      chan struct{}
	once        sync.Once
	cancel      context.CancelFunc
	cancelNATS  context.CancelFunc
	runs, nruns sync.WaitGroup
}

// Start starts the servers and the services. It does not wait until services are ready.
func Start(ctx context.Context, cfg Config) (_ *Split, err error) {
	s := &Split{failed: make(chan struct{})}
	defer func() {
		if err != nil {
			s.Stop(context.WithoutCancel(ctx))
		}
	}()
	s.database, err = postgres.StartSupervised(ctx, postgres.Config{
		Dir: filepath.Join(cfg.Dir, "postgres"), Settings: map[string]string{"max_connections": "400"}, Log: cfg.Log,
	})
	if err != nil {
		return nil, err
	}
	s.URL = s.database.URL()
	if err := store.Migrate(ctx, s.URL, cfg.Schemas...); err != nil {
		return nil, err
	}
	if cfg.Prepare != nil {
		if err := cfg.Prepare(ctx, s.URL); err != nil {
			return nil, err
		}
	}
	services, err := store.WithoutUser(s.URL)
	if err != nil {
		return nil, err
	}
	if s.DB, err = store.Open(ctx, store.Config{URL: services, ReadOnly: true, MaxConns: 2}); err != nil {
		return nil, err
	}
	if s.NATS, err = bus.NewProgram(ctx, cfg.Dir, 0); err != nil {
		return nil, err
	}
	nats := natsProcess(s.NATS, cfg.Dir)
	cfg.Args = append([]string{"--nats", s.NATS.URL, "--nats-credentials", s.NATS.Credentials, "--database", services}, cfg.Args...)
	forever := context.WithoutCancel(ctx)
	running, cancelNATS := context.WithCancel(forever)
	s.cancelNATS = cancelNATS
	s.Processes = append(s.Processes, nats)
	s.nruns.Go(func() { nats.Supervise(running, cfg.Notify) })
	s.nruns.Go(func() {
		s.database.Supervise(running, func(err error) {
			cfg.Notify("%v", err)
			s.once.Do(func() { close(s.failed) })
		})
	})
	if s.Bus, err = connect(ctx, s.NATS); err != nil {
		return nil, err
	}
	serving, cancel := context.WithCancel(forever)
	s.cancel = cancel
	for _, service := range cfg.Services {
		for i := range service.Replicas {
			p := s.process(&cfg, service, i)
			s.Processes = append(s.Processes, p)
			s.runs.Go(func() { p.Supervise(serving, cfg.Notify) })
		}
	}
	return s, nil
}

func (s *Split) process(cfg *Config, service Service, i int) *process.Process {
	name := service.Name
	if service.Replicas > 1 {
		name = fmt.Sprintf("%s-%d", service.Name, i+1)
	}
	args := append([]string{"run", "--target", service.Name, "--name", name}, cfg.Args...)
	if cfg.ProcessArgs != nil {
		args = append(args, cfg.ProcessArgs(name)...)
	}
	return &process.Process{Name: name, Path: cfg.Program, Args: args, Log: logFile(cfg.Dir, name)}
}

// Table lists the processes, one per line.
func (s *Split) Table() string {
	var b strings.Builder
	for _, p := range s.Processes {
		fmt.Fprintf(&b, "%-14s pid %-8d %s\n", p.Name, p.PID(), p.Log)
	}
	return b.String()
}

// Done is closed when the database exited and cannot be restarted.
func (s *Split) Done() <-chan struct{} { return s.failed }

// Stop stops the services, then NATS, then the database.
func (s *Split) Stop(ctx context.Context) {
	if s.cancel != nil {
		s.cancel()
		s.runs.Wait()
	}
	if s.Bus != nil {
		s.Bus.Close()
	}
	if s.cancelNATS != nil {
		s.cancelNATS()
		s.nruns.Wait()
	}
	if s.DB != nil {
		s.DB.Close()
	}
	if s.database != nil {
		stopping, cancel := context.WithTimeout(ctx, 10*time.Second)
		defer cancel()
		s.database.Stop(stopping)
	}
}
