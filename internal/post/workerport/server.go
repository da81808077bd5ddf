package workerport

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"sync"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/internal/post/workqueue"
)

// maxConnections bounds the file descriptors that unknown clients can take from the node.
const maxConnections = 2048

// Config configures a Server. All fields are required.
type Config struct {
	Address  string
	Registry *enrollment.Registry
	// Sync merges the Registry with the lists of the other replicas. Unknown clients can cause calls at any rate.
	Sync func(context.Context) error
	// Ready returns an error while this replica cannot serve workers.
	Ready func() error
	// Settings are the network's settings, as a file for workers.
	Settings []byte
	// ScryptN is the only scrypt cost for which GPU workers compute labels.
	ScryptN uint64
	// Queue must end each call within workqueue.CallTimeout.
	Queue workqueue.Queue
	// ReportProblems and SendFile handle the methods of Client with these names.
	ReportProblems func(context.Context, contract.Worker, contract.WorkerProblems) error
	SendFile       func(context.Context, contract.Worker, contract.WorkerFile) error
	// Refused is called for each request that is refused to a worker which has joined. Strangers cause no call.
	Refused func(worker string, reason error)
	Log     *slog.Logger
}

// Server is a worker listener.
type Server struct {
	cfg      Config
	handlers map[string]handler
	listener *connlimit.Listener
	http     *http.Server

	mu sync.Mutex
	// sessions has the workers that have sent a request.
	sessions map[enrollment.Worker]*session
}

type connKey struct{}

// Listen opens the listener. The caller must close it.
func Listen(ctx context.Context, cfg Config) (*Server, error) {
	limits := connlimit.Limits{Connections: maxConnections, PerAddress: maxConnections / 8, Request: handshakeTimeout}
	s := &Server{cfg: cfg, handlers: handlersOf(&cfg), sessions: make(map[enrollment.Worker]*session)}
	var err error
	s.listener, err = connlimit.Listen(ctx, cfg.Address, "storage", limits, connlimit.NewMetrics("smeshery_bus", nil))
	if err != nil {
		return nil, err
	}
	s.http = &http.Server{
		Handler: s.routes(), Protocols: http2Only(), HTTP2: http2Config(),
		ReadHeaderTimeout: handshakeTimeout, MaxHeaderBytes: maxText,
		ErrorLog: slog.NewLogLogger(cfg.Log.Handler(), slog.LevelDebug),
		// The handlers check the certificate, so that they can tell a client why it is refused.
		TLSConfig: &tls.Config{
			GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
				return cfg.Registry.ListenerCertificate(hello.ServerName), nil
			},
			ClientAuth: tls.RequireAnyClientCert, MinVersion: tls.VersionTLS13, SessionTicketsDisabled: true,
		},
		ConnContext: func(ctx context.Context, c net.Conn) context.Context {
			return context.WithValue(ctx, connKey{}, c.(*tls.Conn).NetConn())
		},
	}
	return s, nil
}

// Addr returns the address of the listener.
func (s *Server) Addr() net.Addr { return s.listener.Addr() }

// Run serves until ctx ends.
func (s *Server) Run(ctx context.Context) error {
	defer context.AfterFunc(ctx, s.Close)()
	const certFile, keyFile = "", "" // the certificate is in TLSConfig
	if err := s.http.ServeTLS(s.listener, certFile, keyFile); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// Close closes the listener and all connections. It may be called more than once.
func (s *Server) Close() {
	_ = s.http.Close()
	_ = s.listener.Close()
}

func (s *Server) routes() http.Handler {
	mux := http.NewServeMux()
	route := func(method, path string, handler http.HandlerFunc) {
		mux.Handle(method+" "+ownRoot()+path, http.StripPrefix(ownRoot(), handler))
	}
	route(http.MethodPost, pathJoin, s.join)
	route(http.MethodPost, pathRenew, s.forWorker(s.renew))
	route(http.MethodGet, pathTrust, s.forWorker(s.trust))
	route(http.MethodGet, pathSettings, s.forWorker(s.settings))
	route(http.MethodPost, pathCalls, s.forWorker(s.call))
	route(http.MethodGet, pathNotices, s.forWorker(s.notices))
	mux.HandleFunc("/", s.refuseProtocol)
	return mux
}

func certificateOf(r *http.Request) *x509.Certificate { return r.TLS.PeerCertificates[0] }

// forWorker returns a handler that admits only workers, each at its own rate.
func (s *Server) forWorker(handle func(http.ResponseWriter, *http.Request, *session) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		worker, err := s.admit(r)
		if err != nil {
			turnAway(w, err)
			return
		}
		worker.refusedAt.Store(nil)
		if err := worker.rate.Wait(r.Context()); err != nil {
			return // the client has left
		}
		if err := s.cfg.Ready(); err != nil {
			worker.endStreams()
			turnAway(w, bus.Errorf(bus.Unavailable, "%v", err))
			return
		}
		if err := handle(w, r, worker); err != nil {
			fail(w, err)
		}
	}
}

// admit returns the session of a request's worker, and adds the connection to it.
func (s *Server) admit(r *http.Request) (*session, error) {
	cert := certificateOf(r)
	worker, err := s.authenticate(r.Context(), cert)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	// A DisconnectUnlisted since the check above has missed this connection.
	if err := s.cfg.Registry.CheckListed(cert); err != nil {
		return nil, forbidden(err)
	}
	if s.sessions[worker] == nil {
		s.sessions[worker] = newSession(worker)
	}
	conn := r.Context().Value(connKey{}).(net.Conn)
	s.sessions[worker].addConnection(workerConn{Conn: conn, cert: cert})
	return s.sessions[worker], nil
}

func forbidden(reason error) error { return bus.Errorf(bus.Forbidden, "%v", reason) }

// turnAway replies with an error, and ends the connection.
func turnAway(w http.ResponseWriter, err error) {
	w.Header().Set("Connection", "close")
	fail(w, err)
}

func fail(w http.ResponseWriter, err error) {
	failure, ok := errors.AsType[*bus.Error](err)
	if !ok {
		failure = bus.Errorf(bus.Internal, "%v", err)
	}
	w.Header().Set(codeHeader, string(failure.Code))
	http.Error(w, failure.Text, http.StatusBadRequest)
}

func (s *Server) settings(w http.ResponseWriter, _ *http.Request, _ *session) error {
	_, err := w.Write(s.cfg.Settings)
	return err
}

// DisconnectUnlisted closes the connections whose keys are no longer in the list. Their sessions stay, or a worker
// could reset its limits by renewing its key.
func (s *Server) DisconnectUnlisted() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, worker := range s.sessions {
		worker.closeUnlisted(s.cfg.Registry)
	}
}
