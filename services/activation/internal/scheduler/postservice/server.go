package postservice

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/storage"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// Config of the listeners.
type Config struct {
	// Plain is the host:port of the listener without TLS; empty is none.
	Plain string
	// TLS is the host:port of the listener that requires client certificates; empty is none.
	TLS string
	// CertFile and KeyFile are the server's, CAFile is the CA of the clients' certificates.
	// All are PEM.
	CertFile, KeyFile, CAFile string
	// PollInterval is the pause before a proof in progress is requested again; default 2 s.
	PollInterval time.Duration
	// MetadataTimeout bounds the first response of a post-service; default 1 min.
	MetadataTimeout time.Duration
	// PingInterval is how long a connection may be idle before it is pinged; without a response it
	// is closed after twice as long. Default 5 s, at least 1 s.
	PingInterval time.Duration
	// HangTimeout is how long a connected post-service may leave a request unanswered when another
	// one connects for its identity; default 10 min. Some versions solve the proof of work inside
	// the request, which takes minutes on small machines.
	HangTimeout time.Duration
	// UnprovenTimeout is how long a post-service that never proved may take for a proof when
	// another one connects for its identity; default 30 s.
	UnprovenTimeout time.Duration
	// Connections are the limits of each listener.
	Connections connlimit.Limits
}

// Identity is an identity of this node, with the name of its key file.
type Identity struct {
	Node wire.NodeID
	Name string
}

// Deps are the dependencies of a Server; Queue, Verifier, Log and Holder are required.
type Deps struct {
	Queue    *storage.Controller
	Verifier storage.Verifier
	Log      *slog.Logger
	Registry prometheus.Registerer
	// Holder names the heartbeat of this process, with which its registrations expire.
	Holder string
	// Allowed reports whether post-services may connect; nil allows them.
	Allowed func() bool
	// Identities returns this node's identities, for PostStates; may be nil.
	Identities func() []Identity
	// Unknown returns the identities among nodes whose key no running activation has; may be nil.
	Unknown func(ctx context.Context, nodes []wire.NodeID) ([]wire.NodeID, error)
	// ReportUnknown publishes that a post-service connected for one of them; may be nil.
	ReportUnknown func(ctx context.Context, node wire.NodeID, units uint32)
	// ReportUnproven publishes that an identity's post-service did not prove, and that the node
	// falls back to other PoST data; may be nil.
	ReportUnproven func(ctx context.Context, node wire.NodeID)
}

// Server serves PostService and PostInfoService.
type Server struct {
	pb.UnimplementedPostServiceServer
	pb.UnimplementedPostInfoServiceServer

	cfg       Config
	deps      Deps
	worker    string
	listeners []listener
	numbers   atomic.Int64
	// unidentified have not sent their metadata yet.
	unidentified connectionLimit
	mayHaveWork  actor.Signal
	metrics      *metrics
	unknown      unknown
	// mustConfirm is set while a registration may be unconfirmed.
	mustConfirm atomic.Bool

	mu      sync.Mutex
	clients map[wire.NodeID]*client
}

type listener struct {
	net.Listener
	server *grpc.Server
	name   string
}

// maxUnidentified bounds the connections without metadata, which they send first.
const maxUnidentified = 1024

// New opens the listeners; connections wait until Run.
func New(cfg Config, deps Deps) (*Server, error) {
	setDefault(&cfg.PollInterval, 2*time.Second)
	setDefault(&cfg.MetadataTimeout, time.Minute)
	setDefault(&cfg.PingInterval, 5*time.Second)
	setDefault(&cfg.HangTimeout, 10*time.Minute)
	setDefault(&cfg.UnprovenTimeout, 30*time.Second)
	cfg.Connections.Request = 2 * cfg.MetadataTimeout // the node sends first, and has its own timeout
	m := newMetrics(deps.Registry)
	var b [8]byte
	_, _ = rand.Read(b[:]) // never fails
	s := &Server{
		cfg: cfg, deps: deps, worker: "post-services-" + hex.EncodeToString(b[:]), metrics: m,
		unidentified: connectionLimit{max: maxUnidentified},
		clients:      make(map[wire.NodeID]*client),
		unknown:      unknown{refused: make(map[wire.NodeID]refusal), reported: make(map[wire.NodeID]time.Time)},
	}
	if err := s.listen(); err != nil {
		s.close()
		return nil, err
	}
	return s, nil
}

func setDefault(v *time.Duration, def time.Duration) {
	if *v <= 0 {
		*v = def
	}
}

// Addr returns the address of the listener "post" or "tls", or nil.
func (s *Server) Addr(name string) net.Addr {
	for _, l := range s.listeners {
		if l.name == name {
			return l.Addr()
		}
	}
	return nil
}

// Register implements PostService (spec 04 §6.2).
func (s *Server) Register(stream pb.PostService_RegisterServer) error {
	if s.deps.Allowed != nil && !s.deps.Allowed() {
		return status.Error(codes.FailedPrecondition, "connection not allowed: node has no coinbase set in config")
	}
	c := newClient(stream, s.numbers.Add(1))
	// This function cannot wait for receive, which ends with the stream, after this function.
	actor.Detach(c.receive, c.close)
	return s.serve(stream.Context(), c)
}

// serve asks a new connection for its identity, registers it, and returns when either side closes it.
func (s *Server) serve(ctx context.Context, c *client) error {
	defer c.close(errClosed)
	s.unidentified.add(c)
	data, err := s.requestMetadata(ctx, c)
	s.unidentified.remove(c)
	if err != nil {
		return status.Error(codes.Unknown, err.Error())
	}
	log := s.deps.Log.With("smesher", data.Node)
	c.registration = &tasks.Connection{Holder: s.deps.Holder, Number: c.number, Data: data}
	if err := s.requireKey(ctx, c.registration); err != nil {
		log.Debug("post-service refused", "err", err)
		return status.Error(codes.Unknown, err.Error())
	}
	if err := s.register(ctx, c, c.registration); err != nil {
		log.Warn("post-service refused", "reason", err)
		return status.Error(codes.Unknown, err.Error())
	}
	defer s.disconnect(c, c.registration)
	log.Info("post-service connected", "units", data.Units)
	s.mayHaveWork.Notify()
	select {
	case <-ctx.Done():
		log.Info("post-service disconnected")
		return nil
	case <-c.closed:
		log.Info("post-service disconnected by the node", "err", c.cause())
		return status.Error(codes.Unknown, c.cause().Error())
	}
}

func metadataRequest() *pb.NodeRequest {
	return &pb.NodeRequest{Kind: &pb.NodeRequest_Metadata{Metadata: &pb.MetadataRequest{}}}
}

// requestMetadata asks a new connection for its identity and its data.
func (s *Server) requestMetadata(ctx context.Context, c *client) (data contract.PostData, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, s.cfg.MetadataTimeout, errors.New("no response in time"))
	defer cancel()
	r, err := c.request(ctx, metadataRequest())
	if err != nil {
		return data, fmt.Errorf("expected metadata response: %w", err)
	}
	if _, ok := r.GetKind().(*pb.ServiceResponse_Metadata); !ok {
		return data, fmt.Errorf("expected metadata response, got %T", r.GetKind())
	}
	meta := r.GetMetadata().GetMeta()
	if meta == nil {
		return data, errors.New("expected metadata, got empty response")
	}
	return postDataOf(meta)
}

// postDataOf decodes the metadata of a post-service.
func postDataOf(m *pb.Metadata) (data contract.PostData, err error) {
	if len(m.GetNodeId()) != 32 || len(m.GetCommitmentAtxId()) != 32 {
		return data, fmt.Errorf("metadata: node id of %d bytes and commitment of %d, both must have 32",
			len(m.GetNodeId()), len(m.GetCommitmentAtxId()))
	}
	return contract.PostData{
		Node: wire.NodeID(m.GetNodeId()), Commitment: wire.ATXID(m.GetCommitmentAtxId()), Units: m.GetNumUnits(),
		LabelsPerUnit: m.GetLabelsPerUnit(), Nonce: m.Nonce, Complete: m.Nonce != nil,
	}, nil
}

var errRegistered = errors.New("post service already registered")

// errUnproven closes a connection that did not prove in time when another one is available.
var errUnproven = errors.New("no proof yet, and another post-service connected for the identity")

// errHung closes a connection that does not respond when another one is available.
var errHung = errors.New("no response, and another post-service connected for the identity")

// claim makes c the connection of an identity. An existing one is kept if it responds. If its
// machine or network has failed, pings close it meanwhile. One that never made a requested proof is
// replaced after UnprovenTimeout, because it may not have the data; it may connect again.
func (s *Server) claim(ctx context.Context, c *client, id wire.NodeID) error {
	for {
		old := s.setClientIfAbsent(id, c)
		if old == nil {
			return nil
		}
		left := s.timeLeftToProve(old)
		if left <= 0 {
			old.close(errUnproven)
			s.reportFallback(ctx, id, "post_service")
			continue
		}
		probeCtx, cancel := context.WithTimeout(ctx, min(left, s.cfg.HangTimeout))
		_, err := old.request(probeCtx, metadataRequest())
		cancel()
		switch {
		case err == nil:
			return errRegistered
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case !errors.Is(err, errClosed) && s.timeLeftToProve(old) > 0:
			// The probe has timed out. In all remaining cases, too, the next iteration replaces the old connection.
			old.close(errHung)
		}
	}
}

// timeLeftToProve returns how long a connection is kept when another one connects.
func (s *Server) timeLeftToProve(c *client) time.Duration {
	if since := c.provingSince.Load(); since != nil && !c.proved.Load() {
		return s.cfg.UnprovenTimeout - time.Since(*since)
	}
	return math.MaxInt64
}

// reportFallback reports that a post-service did not prove, and what is used instead.
func (s *Server) reportFallback(ctx context.Context, id wire.NodeID, to string) {
	s.deps.Log.Warn("post-service did not prove; falling back to other PoST data", "smesher", id, "to", to)
	s.metrics.fallbacks.WithLabelValues(to).Inc()
	s.reportFailure("A post-service returned no proof; the node fell back to another "+to, nil)
	if s.deps.ReportUnproven != nil {
		s.deps.ReportUnproven(ctx, id)
	}
}

// setClientIfAbsent makes c the connection of an identity, unless there is an open one, which it returns.
func (s *Server) setClientIfAbsent(id wire.NodeID, c *client) *client {
	s.mu.Lock()
	defer s.mu.Unlock()
	if old := s.clients[id]; old != nil && old.cause() == nil {
		return old
	}
	s.clients[id] = c
	return nil
}

// register makes a connection the identity's only one: first in this process, and then among all replicas.
func (s *Server) register(ctx context.Context, c *client, registration *tasks.Connection) error {
	if err := s.claim(ctx, c, registration.Data.Node); err != nil {
		return err
	}
	accepted, err := s.deps.Queue.Connect(ctx, registration)
	if err != nil {
		s.removeClient(c, registration)
		s.deps.Log.Error("registering post-service failed", "err", err)
		return errors.New("the node cannot register post services now")
	}
	if !accepted {
		s.removeClient(c, registration)
		return errRegistered
	}
	s.mustConfirm.Store(true)
	s.metrics.connected.Inc()
	return nil
}

func (s *Server) removeClient(c *client, registration *tasks.Connection) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.clients[registration.Data.Node] == c {
		delete(s.clients, registration.Data.Node)
	}
}

// disconnect ends a registration, so that the identity's next connection is accepted.
func (s *Server) disconnect(c *client, registration *tasks.Connection) {
	s.metrics.connected.Dec()
	c.close(errClosed)
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	s.unregister(ctx, registration)
	s.removeClient(c, registration)
}

func (s *Server) unregister(ctx context.Context, registration *tasks.Connection) {
	if err := s.deps.Queue.Disconnect(ctx, registration); err != nil {
		s.deps.Log.Warn("deleting registration of post-service failed; it expires", "err", err)
	}
}

func (s *Server) countConnected() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.clients)
}

func (s *Server) connected() []wire.NodeID {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := make([]wire.NodeID, 0, len(s.clients))
	for id := range s.clients {
		out = append(out, id)
	}
	return out
}

func (s *Server) client(id wire.NodeID) *client {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.clients[id]
}

// PostStates implements PostInfoService (spec 04 §6.6).
func (s *Server) PostStates(ctx context.Context, _ *pb.PostStatesRequest) (*pb.PostStatesResponse, error) {
	proving, err := s.deps.Queue.Proving(ctx)
	if err != nil {
		s.deps.Log.Error("reading states of identities failed", "err", err)
		return nil, status.Error(codes.Internal, "reading states of identities failed")
	}
	out := &pb.PostStatesResponse{}
	if s.deps.Identities == nil {
		return out, nil
	}
	for _, id := range s.deps.Identities() {
		state := pb.PostState_IDLE
		if proving[id.Node] {
			state = pb.PostState_PROVING
		}
		out.States = append(out.States, &pb.PostState{Id: id.Node[:], Name: id.Name, State: state})
	}
	return out, nil
}
