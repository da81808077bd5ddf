package transfer

import (
	"context"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strconv"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	maxConnections = 1024
	// maxStreams bounds the buffers, and allows one for each disk of a large server.
	// Further readers are told that the disk is busy.
	maxStreams = 128
	maxHeader  = 16 << 10
)

// Opener returns the copy that the reader with a key requests. It fails unless the node permits that.
type Opener func(ctx context.Context, readerKey string, requested Copy) (postdata.Supplier, error)

// ServerConfig configures a Server. All fields are required.
type ServerConfig struct {
	Address string
	// Worker is the name of the storage worker.
	Worker string
	// CertDir has the worker's credentials (package enrollment).
	CertDir string
	Open    Opener
	// Failure returns why the worker cannot report to its node; nil if it can.
	Failure func() error
	Log     *slog.Logger
}

// Server serves the labels of a storage worker.
type Server struct {
	listener *connlimit.Listener
	http     *http.Server
	open     Opener
	streams  *semaphore.Weighted
}

type connKey struct{}

// Listen opens the listener. The caller must call Run.
func Listen(ctx context.Context, cfg ServerConfig) (_ *Server, err error) {
	s := &Server{open: cfg.Open, streams: semaphore.NewWeighted(maxStreams)}
	limits := connlimit.Limits{Connections: maxConnections, PerAddress: maxConnections / 4, Request: handshakeTimeout}
	metrics := connlimit.NewMetrics("smeshery_post_worker", nil)
	s.listener, err = connlimit.Listen(ctx, cfg.Address, "copy", limits, metrics)
	if err != nil {
		return nil, err
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+pathMetadata, s.withCopy(serveMetadata))
	mux.HandleFunc("GET "+pathLabels, s.withCopy(s.serveLabels))
	mux.HandleFunc("GET "+pathCondition, serveCondition(cfg.Failure))
	s.http = &http.Server{
		Handler: mux, Protocols: new(http.Protocols), MaxHeaderBytes: maxHeader,
		ReadHeaderTimeout: handshakeTimeout, IdleTimeout: time.Minute,
		ErrorLog: slog.NewLogLogger(cfg.Log.Handler(), slog.LevelDebug),
		TLSConfig: &tls.Config{
			GetCertificate: cfg.certificate,
			// A probe shows no certificate.
			ClientAuth: tls.RequestClientCert,
			MinVersion: tls.VersionTLS13, SessionTicketsDisabled: true, DynamicRecordSizingDisabled: true,
		},
		ConnContext: func(ctx context.Context, c net.Conn) context.Context {
			return context.WithValue(ctx, connKey{}, c.(*tls.Conn).NetConn())
		},
	}
	s.http.Protocols.SetHTTP1(true)
	return s, nil
}

// certificate returns none to a client that seeks the own worker of another replica. All of those have the same key, so
// the client could not tell them apart.
func (c ServerConfig) certificate(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	own, err := certificateIn(c.CertDir)
	if err == nil && own.Leaf.Subject.CommonName == enrollment.NodeName && hello.ServerName != serverName(c.Worker) {
		return nil, errOtherProcess
	}
	return own, err
}

// Run serves until ctx ends.
func (s *Server) Run(ctx context.Context) error {
	defer s.http.Close()
	defer context.AfterFunc(ctx, func() { _ = s.http.Close() })()
	const certFile, keyFile = "", "" // the certificate is in TLSConfig
	if err := s.http.ServeTLS(s.listener, certFile, keyFile); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// Addresses returns where readers may reach the server. For a listener on all interfaces these are their addresses,
// with loopback last.
func (s *Server) Addresses() (addresses []string) {
	listening := s.listener.Addr().(*net.TCPAddr)
	if !listening.IP.IsUnspecified() {
		return []string{listening.String()}
	}
	port := strconv.Itoa(listening.Port)
	own, _ := net.InterfaceAddrs() // without them, workers on this machine can still connect
	for _, address := range own {
		if network, ok := address.(*net.IPNet); ok && network.IP.IsGlobalUnicast() {
			addresses = append(addresses, net.JoinHostPort(network.IP.String(), port))
		}
	}
	return append(addresses, net.JoinHostPort("127.0.0.1", port))
}

// withCopy returns a handler that serves only a permitted copy. A handler returns an error only before it has written.
func (s *Server) withCopy(serve func(http.ResponseWriter, *http.Request, postdata.Supplier) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		from, err := s.openRequested(r)
		if err != nil {
			w.Header().Set("Connection", "close")
			http.Error(w, err.Error(), http.StatusForbidden)
			return
		}
		connlimit.Authenticated(r.Context().Value(connKey{}).(net.Conn))
		if err := serve(w, r, from); err != nil {
			w.Header().Set(errorClassHeader, string(errclass.Of(err)))
			http.Error(w, err.Error(), statusOf(err))
		}
	}
}

var errRequest = errors.New("invalid request")

func (s *Server) openRequested(r *http.Request) (postdata.Supplier, error) {
	if len(r.TLS.PeerCertificates) == 0 {
		return nil, fmt.Errorf("%w: it has no certificate", errRequest)
	}
	query := r.URL.Query()
	node, err := hex.DecodeString(query.Get("node"))
	if err != nil || len(node) != len(wire.NodeID{}) {
		return nil, fmt.Errorf("%w: node", errRequest)
	}
	requested := Copy{Disk: query.Get("disk"), Dir: query.Get("dir"), Node: wire.NodeID(node)}
	return s.open(r.Context(), mtls.Fingerprint(r.TLS.PeerCertificates[0]), requested)
}

func serveMetadata(w http.ResponseWriter, r *http.Request, from postdata.Supplier) error {
	m, err := from.Metadata(r.Context())
	if err != nil {
		return err
	}
	_, _ = w.Write(m.Encode()) // the reader notices a broken connection
	return nil
}

// labelRange is a part of a label file.
type labelRange struct{ file, offset, length uint64 }

func parseRange(r *http.Request) (requested labelRange, _ error) {
	query := r.URL.Query()
	fields := map[string]*uint64{"file": &requested.file, "offset": &requested.offset, "length": &requested.length}
	for name, field := range fields {
		const bits = 60 // sums of such numbers are valid offsets
		value, err := strconv.ParseUint(query.Get(name), 10, bits)
		if err != nil {
			return requested, fmt.Errorf("%w: %s", errRequest, name)
		}
		*field = value
	}
	return requested, nil
}

func (s *Server) serveLabels(w http.ResponseWriter, r *http.Request, from postdata.Supplier) error {
	requested, err := parseRange(r)
	if err != nil {
		return err
	}
	if !s.streams.TryAcquire(1) {
		return postdata.ErrBusy
	}
	defer s.streams.Release(1)
	length := min(requested.length, streamSize)
	buffer := make([]byte, min(length, partSize))
	for sent := uint64(0); sent < length; sent += partSize {
		part := buffer[:min(length-sent, partSize)]
		err := from.ReadLabels(r.Context(), requested.file, requested.offset+sent, part)
		switch {
		case err != nil && sent == 0:
			return err
		case err != nil:
			return nil // the reply is shorter than announced, so the reader asks again
		case sent == 0:
			w.Header().Set("Content-Length", strconv.FormatUint(length, 10))
		}
		if err := send(w, part); err != nil {
			return nil // nobody is left to read a status
		}
	}
	return nil
}

// send also flushes, because the next part may wait long for its disk or for the rate.
func send(w http.ResponseWriter, part []byte) error {
	control := http.NewResponseController(w)
	if err := control.SetWriteDeadline(time.Now().Add(partTimeout)); err != nil {
		return err
	}
	if _, err := w.Write(part); err != nil {
		return err
	}
	return control.Flush()
}
