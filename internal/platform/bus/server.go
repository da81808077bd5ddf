package bus

import (
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	natsd "github.com/nats-io/nats-server/v2/server"
)

// ServerConfig describes an embedded NATS server.
type ServerConfig struct {
	// Name is shown by NATS tools.
	Name string
	// Log is for the server's warnings and errors; optional.
	Log *slog.Logger
}

// Server is an embedded NATS server with an account for each service. Only this process can connect.
type Server struct {
	ns   natsServer
	keys Keys
	once sync.Once
}

// embeddedLogin limits a login at an embedded server. With the 2 s of NATS, a node on an overloaded machine would
// fail to start.
const embeddedLogin = time.Minute

// StartServer starts an embedded server.
func StartServer(cfg ServerConfig) (*Server, error) {
	keys, err := NewKeys()
	if err != nil {
		return nil, err
	}
	users, err := keys.users()
	if err != nil {
		return nil, err
	}
	ns, err := natsd.NewServer(&natsd.Options{
		ServerName: cfg.Name,
		DontListen: true,
		Nkeys:      users,
		NoSigs:     true,
		NoLog:      cfg.Log == nil,
		MaxPending: 256 << 20,

		AuthTimeout: embeddedLogin.Seconds(),
	})
	if err != nil {
		return nil, fmt.Errorf("start nats: %w", err)
	}
	if cfg.Log != nil {
		const debug, trace, systemTrace = false, false, false
		ns.SetLoggerV2(serverLog{cfg.Log}, debug, trace, systemTrace)
	}
	s := &Server{ns: ns, keys: keys}
	ns.Start()
	if !ns.ReadyForConnections(20 * time.Second) {
		s.Stop()
		return nil, errors.New("start nats: not ready for connections in 20 s")
	}
	return s, nil
}

// Stop stops the server and waits for it. It may be called more than once.
func (s *Server) Stop() {
	s.once.Do(func() {
		s.ns.Shutdown()
		s.ns.WaitForShutdown()
	})
}

// serverLog writes the server's logs to slog. Notices have the level debug.
type serverLog struct{ log *slog.Logger }

func (l serverLog) Noticef(f string, v ...any) { l.log.Debug(fmt.Sprintf(f, v...)) }
func (l serverLog) Warnf(f string, v ...any)   { l.log.Warn(fmt.Sprintf(f, v...)) }
func (l serverLog) Fatalf(f string, v ...any)  { l.log.Error(fmt.Sprintf(f, v...)) }
func (l serverLog) Errorf(f string, v ...any)  { l.log.Error(fmt.Sprintf(f, v...)) }
func (l serverLog) Debugf(f string, v ...any)  { l.log.Debug(fmt.Sprintf(f, v...)) }
func (l serverLog) Tracef(f string, v ...any)  { l.log.Debug(fmt.Sprintf(f, v...)) }
