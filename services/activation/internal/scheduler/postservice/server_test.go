package postservice

import (
	"context"
	"log/slog"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/clock/clocktest"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/testutil/certtest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/powtest"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/smeshing"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/storage"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

var params = post.Params{
	MinNumUnits: 1, MaxNumUnits: 4, LabelsPerUnit: 256, K1: 12, K2: 4, K3: 1,
	PowDifficulty: [32]byte{0xff}, Scrypt: post.Scrypt{N: 2, R: 1, P: 1},
}

var pow = powtest.Shared

// world is a server with its queue, and data of one identity.
type world struct {
	*Server
	db       *store.DB
	queue    *storage.Controller
	provider *storage.Provider
	id       wire.NodeID
	dir      string
	meta     *post.Metadata
	stop     func()
	clock    *clocktest.Manual
	// reported are identities without a key, which begin with 200 or more.
	reported chan wire.NodeID
	// unproven are identities whose post-service did not prove.
	unproven chan wire.NodeID
	allowed  bool
	mu       sync.Mutex
}

func start(t *testing.T, change func(*Config)) *world {
	t.Helper()
	w := &world{
		id: wire.NodeID{5, 5}, allowed: true, dir: t.TempDir(),
		reported: make(chan wire.NodeID, 9), unproven: make(chan wire.NodeID, 99),
	}
	url := storetest.URL(t, store.Schema{Name: "activation", Parts: []store.Part{lease.Part(), db.Part()}})
	w.clock = storetest.Clock(t, url)
	w.db = storetest.Open(t, url, "activation")
	server, err := bus.StartServer(bus.ServerConfig{})
	require.NoError(t, err)
	t.Cleanup(server.Stop)
	conn, err := bus.Connect(bus.Config{Service: contract.ActivationService, Server: server}, bus.Deps{})
	require.NoError(t, err)
	t.Cleanup(conn.Close)
	log := slog.New(slog.DiscardHandler)
	verifier, err := post.NewVerifier(params, pow, 2)
	require.NoError(t, err)
	queueConfig := storage.Config{
		Queue: tasks.Config{Poll: 20 * time.Millisecond, Timer: w.clock.Timer}, Now: w.clock.Now,
	}
	w.queue = storage.New(w.db, conn, verifier, queueConfig, log, nil)
	w.provider = &storage.Provider{Controller: w.queue, Now: w.clock.Now}
	cfg := Config{Connections: roomy, Plain: "127.0.0.1:0", PollInterval: 5 * time.Millisecond}
	if change != nil {
		change(&cfg)
	}
	require.NoError(t, store.Exec(t.Context(), w.db, "INSERT INTO lease_holders VALUES ('here', 'infinity')"))
	w.Server, err = New(cfg, Deps{
		Holder: "here", Queue: w.queue, Verifier: verifier, Log: log,
		Allowed:    func() bool { w.mu.Lock(); defer w.mu.Unlock(); return w.allowed },
		Identities: func() []Identity { return []Identity{{w.id, "a.key"}, {wire.NodeID{6}, "b.key"}} },
		Unknown: func(_ context.Context, nodes []wire.NodeID) ([]wire.NodeID, error) {
			return slices.DeleteFunc(slices.Clone(nodes), func(id wire.NodeID) bool { return id[0] < 200 }), nil
		},
		ReportUnknown:  func(_ context.Context, id wire.NodeID, _ uint32) { w.reported <- id },
		ReportUnproven: func(_ context.Context, id wire.NodeID) { w.unproven <- id },
	})
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(context.Background())
	var group sync.WaitGroup
	group.Go(func() { _ = w.queue.Run(ctx) })
	group.Go(func() { require.NoError(t, w.Run(ctx)) })
	w.stop = sync.OnceFunc(func() { cancel(); group.Wait() })
	t.Cleanup(w.stop)
	w.initializeData(t)
	return w
}

func (w *world) initializeData(t *testing.T) {
	session, err := postdata.Open(postdata.Options{
		Dir: postdata.At(w.dir), NodeID: w.id, CommitmentATX: wire.ATXID{7}, NumUnits: 2,
		MaxFileSize: 4096, BatchSize: 1024,
		Params: params, Engine: cpu.New(1),
	})
	require.NoError(t, err)
	require.NoError(t, session.Run(t.Context()))
	meta := session.Metadata()
	w.meta = &meta
}

func (w *world) metadata() *pb.Metadata {
	return &pb.Metadata{
		NodeId: w.meta.NodeID[:], CommitmentAtxId: w.meta.CommitmentATX[:], Nonce: w.meta.Nonce,
		NumUnits: w.meta.NumUnits, LabelsPerUnit: w.meta.LabelsPerUnit,
	}
}

func (w *world) honest(t *testing.T, challenge []byte) *pb.GenProofResponse {
	proof, _, err := postdata.Prove(t.Context(), postdata.At(w.dir), wire.Hash32(challenge), postdata.ProveConfig{
		Params: params, Nonces: 16, Threads: 1, Solver: pow,
	})
	require.NoError(t, err)
	return &pb.GenProofResponse{
		Status:   pb.GenProofStatus_GEN_PROOF_STATUS_OK,
		Proof:    &pb.Proof{Nonce: proof.Nonce, Indices: proof.Indices, Pow: proof.Pow},
		Metadata: &pb.ProofMetadata{Challenge: challenge, Meta: w.metadata()},
	}
}

// dial connects as a post-service does.
func dial(t *testing.T, addr net.Addr, creds credentials.TransportCredentials) *grpc.ClientConn {
	conn, err := grpc.NewClient(addr.String(), grpc.WithTransportCredentials(creds))
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

func (w *world) plain(t *testing.T) *grpc.ClientConn {
	return dial(t, w.Addr("post"), insecure.NewCredentials())
}

// caller is a post-service controlled by a test.
type caller struct {
	pb.PostService_RegisterClient
	leave func()
}

func register(t *testing.T, conn *grpc.ClientConn) *caller {
	ctx, cancel := context.WithCancel(t.Context())
	stream, err := pb.NewPostServiceClient(conn).Register(ctx)
	require.NoError(t, err)
	return &caller{stream, cancel}
}

// sendMetadata responds to a metadata request.
func (s *caller) sendMetadata(t *testing.T, m *pb.Metadata) {
	r, err := s.Recv()
	require.NoError(t, err)
	require.NotNil(t, r.GetMetadata())
	require.NoError(t, s.Send(&pb.ServiceResponse{
		Kind: &pb.ServiceResponse_Metadata{Metadata: &pb.MetadataResponse{Meta: m}},
	}))
}

func (s *caller) challenge(t *testing.T) []byte {
	r, err := s.Recv()
	require.NoError(t, err)
	require.NotNil(t, r.GetGenProof())
	return r.GetGenProof().GetChallenge()
}

func (s *caller) reply(t *testing.T, r *pb.GenProofResponse) {
	require.NoError(t, s.Send(&pb.ServiceResponse{Kind: &pb.ServiceResponse_GenProof{GenProof: r}}))
}

var working = &pb.GenProofResponse{Status: pb.GenProofStatus_GEN_PROOF_STATUS_OK}

func (w *world) initialize(t *testing.T) (smeshing.PostInfo, error) {
	return w.provider.Initialize(t.Context(), smeshing.PostSetup{
		Node: w.id, DataOptions: contract.DataOptions{Units: 1},
	})
}

func (w *world) connected(t *testing.T) smeshing.PostInfo {
	info, err := w.initialize(t)
	require.NoError(t, err)
	return info
}

type proved struct {
	proof smeshing.PostProof
	err   error
}

func (w *world) prove(t *testing.T, challenge byte, within time.Duration) chan proved {
	c := make(chan proved, 1)
	go func() {
		p, err := w.provider.Prove(t.Context(), w.id, wire.Hash32{challenge}, time.Time{}, w.clock.Now().Add(within))
		c <- proved{p, err}
	}()
	return c
}

// submit stores the task of a proof that has an hour, and returns its input.
func (w *world) submit(t *testing.T, challenge byte) []byte {
	input := protobuf.MustMarshal(&contract.PostProveInput{Challenge: wire.Hash32{challenge}})
	_, err := w.queue.Submit(t.Context(), contract.PostProve, w.id, input, time.Hour, false)
	require.NoError(t, err)
	return input
}

// skipRetryDelays moves the clock whenever a task waits for its retry, as it does after a post-service has left.
func (w *world) skipRetryDelays(t *testing.T) {
	skipping, ctx := actor.NewGroup(context.Background())
	t.Cleanup(func() { skipping.Stop() })
	skipping.Spawn(func() {
		const delay = "SELECT not_before - clock.now() FROM tasks WHERE state = 'waiting' AND not_before > clock.now()"
		for range actor.Every(ctx, 20*time.Millisecond) {
			var left time.Duration
			if w.db.QueryRow(ctx, delay).Scan(&left) == nil {
				w.clock.Advance(left)
			}
		}
	})
}

func TestPostService_Proves(t *testing.T) {
	w := start(t, nil)
	waiting := w.prove(t, 1, time.Hour) // before a post-service is connected
	type made struct {
		info smeshing.PostInfo
		err  error
	}
	initialized := make(chan made, 1)
	go func() {
		info, err := w.initialize(t)
		initialized <- made{info, err}
	}()
	s := register(t, w.plain(t))
	s.sendMetadata(t, w.metadata())
	initial := <-initialized
	require.NoError(t, initial.err)
	require.Equal(t, smeshing.PostInfo{
		Node: w.id, Commitment: w.meta.CommitmentATX, Units: 2, LabelsPerUnit: 256, Nonce: w.meta.Nonce, Claimed: true,
	}, initial.info)
	challenge := s.challenge(t)
	require.Equal(t, byte(1), challenge[0])
	states, err := pb.NewPostInfoServiceClient(w.plain(t)).PostStates(t.Context(), &pb.PostStatesRequest{})
	require.NoError(t, err)
	require.Len(t, states.States, 2)
	require.Equal(t, "a.key", states.States[0].Name)
	require.Equal(t, pb.PostState_PROVING, states.States[0].State)
	require.Equal(t, pb.PostState_IDLE, states.States[1].State)
	for range 2 {
		s.reply(t, working)
		require.Equal(t, challenge, s.challenge(t)) // again
	}
	want := w.honest(t, challenge)
	s.reply(t, want)
	got := <-waiting
	require.NoError(t, got.err)
	initial.info.Claimed = false
	require.Equal(t, initial.info, got.proof.Info)
	require.Equal(t, want.Proof.Indices, got.proof.Post.Indices)
	again := <-w.prove(t, 1, time.Hour) // stored
	require.Equal(t, got, again)
}

func TestProofs_InvalidAreRejected(t *testing.T) {
	needs.Time(t)
	w := start(t, nil)
	s := register(t, w.plain(t))
	s.sendMetadata(t, w.metadata())
	w.connected(t)
	other := uint64(1 << 40)
	n := byte(0)
	for name, c := range map[string]struct {
		change func(*pb.GenProofResponse)
		says   string
	}{
		"error": {
			func(r *pb.GenProofResponse) { r.Status = pb.GenProofStatus_GEN_PROOF_STATUS_ERROR },
			"error generating proof",
		},
		"unspecified": {
			func(r *pb.GenProofResponse) { r.Status = pb.GenProofStatus_GEN_PROOF_STATUS_UNSPECIFIED },
			"error generating proof",
		},
		"no metadata": {func(r *pb.GenProofResponse) { r.Metadata = nil }, "without metadata"},
		"no meta":     {func(r *pb.GenProofResponse) { r.Metadata.Meta = nil }, "without metadata"},
		"challenge":   {func(r *pb.GenProofResponse) { r.Metadata.Challenge = make([]byte, 32) }, "for challenge"},
		"identity": {func(r *pb.GenProofResponse) {
			r.Metadata.Meta.NodeId = make([]byte, 32)
		}, "proof of identity"},
		"short identity": {func(r *pb.GenProofResponse) { r.Metadata.Meta.NodeId = []byte{1} }, "must have 32"},
		"no nonce":       {func(r *pb.GenProofResponse) { r.Metadata.Meta.Nonce = nil }, "no VRF nonce"},
		"bad nonce":      {func(r *pb.GenProofResponse) { r.Metadata.Meta.Nonce = &other }, "vrf nonce"},
		"units":          {func(r *pb.GenProofResponse) { r.Metadata.Meta.NumUnits = 1000 }, "num units"},
		"labels":         {func(r *pb.GenProofResponse) { r.Metadata.Meta.LabelsPerUnit = 128 }, "labels per unit"},
		"no indices":     {func(r *pb.GenProofResponse) { r.Proof.Indices = nil }, "indices"},
		"indices":        {func(r *pb.GenProofResponse) { r.Proof.Indices[0] ^= 0xff }, "index"},
		"group":          {func(r *pb.GenProofResponse) { r.Proof.Nonce = 1 << 20 }, "nonce group"},
	} {
		n++
		pending := w.prove(t, n, time.Hour)
		r := w.honest(t, s.challenge(t))
		c.change(r)
		s.reply(t, r)
		got := <-pending
		require.ErrorIs(t, got.err, storage.ErrTask, name)
		require.ErrorContains(t, got.err, c.says, name)
	}
	// The connection survives all of that, and the next try succeeds.
	pending := w.prove(t, 1, time.Hour)
	s.reply(t, w.honest(t, s.challenge(t)))
	require.NoError(t, (<-pending).err)
	pending = w.prove(t, 100, time.Hour)
	s.challenge(t)
	require.NoError(t, s.Send(&pb.ServiceResponse{})) // of no kind
	require.ErrorContains(t, (<-pending).err, "expected gen proof response")
}

func TestProofs_LateAreDropped(t *testing.T) {
	w := start(t, nil)
	s := register(t, w.plain(t))
	s.sendMetadata(t, w.metadata())
	w.connected(t)
	input := w.submit(t, 1) // so the task cannot expire before the post-service is asked
	pending := w.prove(t, 1, 300*time.Millisecond)
	late := w.honest(t, s.challenge(t))
	require.ErrorIs(t, (<-pending).err, context.DeadlineExceeded)
	w.clock.Advance(time.Hour)
	dropped := w.metrics.proofs.WithLabelValues("dropped")
	require.Eventually(t, func() bool { return testutil.ToFloat64(dropped) == 1 }, time.Minute, time.Millisecond)
	w.runTask(t.Context(), &contract.Task{Attempt: 1, Node: w.id, Input: input, Timeout: 1})
	require.EqualValues(t, 2, testutil.ToFloat64(dropped), "a timeout needs no heartbeat")
	// The next proof is asked for only when the late one has come and was dropped.
	pending = w.prove(t, 2, time.Hour)
	s.reply(t, late)
	challenge := s.challenge(t)
	require.Equal(t, byte(2), challenge[0])
	s.reply(t, w.honest(t, challenge))
	require.NoError(t, (<-pending).err)
	_, err := w.provider.Prove(t.Context(), w.id, wire.Hash32{1}, time.Time{}, w.clock.Now().Add(-time.Second))
	require.ErrorIs(t, err, context.DeadlineExceeded)
}

func TestConnections_OnePerIdentity(t *testing.T) {
	w := start(t, nil)
	w.skipRetryDelays(t)
	s := register(t, w.plain(t))
	s.sendMetadata(t, w.metadata())
	w.connected(t)
	second := register(t, w.plain(t))
	second.sendMetadata(t, w.metadata())
	s.sendMetadata(t, w.metadata()) // it is asked again, and stays because it responds
	_, err := second.Recv()
	require.Equal(t, codes.Unknown, status.Code(err))
	require.ErrorContains(t, err, "post service already registered")
	// If the first one disconnects during a proof, the next one makes it.
	pending := w.prove(t, 1, time.Hour)
	s.challenge(t)
	s.leave()
	var third *caller
	require.Eventually(t, func() bool {
		third = register(t, w.plain(t))
		third.sendMetadata(t, w.metadata())
		r, err := third.Recv()
		if err != nil {
			return false
		}
		third.reply(t, w.honest(t, r.GetGenProof().GetChallenge()))
		return true
	}, 30*time.Second, 10*time.Millisecond)
	require.NoError(t, (<-pending).err)
	third.leave()
	require.Eventually(t, func() bool {
		_, ok, err := w.provider.Info(t.Context(), w.id)
		return err == nil && !ok
	}, 20*time.Second, 5*time.Millisecond)
}

func TestUnknownIdentities_AreRefused(t *testing.T) {
	w := start(t, func(*Config) {})
	connect := func(first byte) *caller {
		s, meta := register(t, w.plain(t)), w.metadata()
		meta.NodeId = append([]byte{first}, meta.NodeId[1:]...)
		s.sendMetadata(t, meta)
		return s
	}
	connect(w.id[0])
	w.connected(t)
	for range 2 {
		_, err := connect(200).Recv()
		require.ErrorContains(t, err, errNoKey.Error())
	}
	require.Equal(t, wire.NodeID{200, 5}, <-w.reported)
	require.Empty(t, w.reported, "once an hour")
	require.NotNil(t, w.client(w.id), "the node's own stays")
}

func TestUnknownIdentities_AreBounded(t *testing.T) {
	u, now := unknown{refused: make(map[wire.NodeID]refusal)}, time.Now()
	refuse := func(i int, at time.Time) bool {
		registration := new(tasks.Connection)
		registration.Data.Node = wire.NodeID{byte(i), byte(i >> 8)}
		return u.add(refusal{registration, at})
	}
	for i := range maxRefused + 1 {
		require.Equal(t, i < maxRefused, refuse(i, now))
	}
	require.True(t, refuse(1, now.Add(time.Second)))
	old, recent := u.expire(now.Add(refusedTTL))
	require.Len(t, old, maxRefused-1)
	require.Equal(t, []wire.NodeID{{1}}, recent)
	require.True(t, refuse(maxRefused, now))
}

// Connections that do not respond are closed when others connect, and after a timeout.
func TestUnidentified_AreBounded(t *testing.T) {
	w := start(t, func(c *Config) { c.MetadataTimeout = time.Second })
	silent := register(t, w.plain(t))
	_, err := silent.Recv() // the request for metadata
	require.NoError(t, err)
	_, err = silent.Recv()
	require.ErrorContains(t, err, "no response in time")
	w = start(t, nil) // among so many streams, an honest one may need more than a second
	conns := make([]*grpc.ClientConn, maxUnidentified/maxStreams+2)
	for i := range conns {
		conns[i] = w.plain(t)
		for range maxStreams {
			register(t, conns[i])
		}
	}
	s := register(t, w.plain(t))
	s.sendMetadata(t, w.metadata())
	w.connected(t)
}

func TestStreams_MisbehavingAreClosed(t *testing.T) {
	w := start(t, nil)
	t.Run("without a coinbase", func(t *testing.T) {
		w.mu.Lock()
		w.allowed = false
		w.mu.Unlock()
		_, err := register(t, w.plain(t)).Recv()
		require.Equal(t, codes.FailedPrecondition, status.Code(err))
		require.ErrorContains(t, err, "connection not allowed: node has no coinbase set in config")
		w.mu.Lock()
		w.allowed = true
		w.mu.Unlock()
	})
	for says, r := range map[string]*pb.ServiceResponse{
		"expected metadata response, got": {Kind: &pb.ServiceResponse_GenProof{GenProof: working}},
		"expected metadata, got empty":    {Kind: &pb.ServiceResponse_Metadata{Metadata: &pb.MetadataResponse{}}},
		"must have 32": {
			Kind: &pb.ServiceResponse_Metadata{Metadata: &pb.MetadataResponse{Meta: &pb.Metadata{NodeId: []byte{1}}}},
		},
	} {
		t.Run(says, func(t *testing.T) {
			s := register(t, w.plain(t))
			_, err := s.Recv()
			require.NoError(t, err)
			require.NoError(t, s.Send(r))
			_, err = s.Recv()
			require.Equal(t, codes.Unknown, status.Code(err))
			require.ErrorContains(t, err, says)
		})
	}
	t.Run("response without a request", func(t *testing.T) {
		s := register(t, w.plain(t))
		s.sendMetadata(t, w.metadata())
		w.connected(t)
		s.reply(t, working) // without a request
		_, err := s.Recv()
		require.ErrorContains(t, err, "response without a request")
	})

	t.Run("message above the limit of 10 MiB", func(t *testing.T) {
		s := register(t, w.plain(t))
		m := w.metadata()
		m.NodeId = make([]byte, 11<<20)
		_, err := s.Recv()
		require.NoError(t, err)
		_ = s.Send(&pb.ServiceResponse{Kind: &pb.ServiceResponse_Metadata{Metadata: &pb.MetadataResponse{Meta: m}}})
		_, err = s.Recv()
		require.Error(t, err)
		w.stop() // with a connection that waits
	})
}

func TestNew_PortInUse(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	_, err = New(Config{Connections: roomy, Plain: l.Addr().String()}, Deps{Log: slog.New(slog.DiscardHandler)})
	require.ErrorContains(t, err, l.Addr().String())
	require.ErrorContains(t, err, "address already in use")
	_, err = New(Config{Connections: roomy, TLS: "127.0.0.1:0", CertFile: "nowhere"},
		Deps{Log: slog.New(slog.DiscardHandler)})
	require.ErrorContains(t, err, "certificate")
}

func TestListener_MutualTLS(t *testing.T) {
	ca, foreign := certtest.New(t), certtest.New(t)
	w := start(t, func(c *Config) {
		c.TLS, c.CAFile = "127.0.0.1:0", ca.File
		c.CertFile, c.KeyFile = ca.Issue(t)
	})
	for _, creds := range []credentials.TransportCredentials{
		insecure.NewCredentials(), (*certtest.CA)(nil).Client(t, ca), foreign.Client(t, ca),
	} {
		stream, err := pb.NewPostServiceClient(dial(t, w.Addr("tls"), creds)).Register(t.Context())
		if err == nil {
			_, err = stream.Recv()
		}
		require.Equal(t, codes.Unavailable, status.Code(err))
	}
	s := register(t, dial(t, w.Addr("tls"), ca.Client(t, ca)))
	s.sendMetadata(t, w.metadata())
	w.connected(t)
	pending := w.prove(t, 1, time.Hour)
	s.reply(t, w.honest(t, s.challenge(t)))
	require.NoError(t, (<-pending).err)
}

var roomy = connlimit.Limits{Connections: 4096, PerAddress: 2048}
