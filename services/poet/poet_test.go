package poet

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/clock/clocktest"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/testutil/poettest"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	pb "github.com/smeshery/smeshery/pkg/poet/rest/restpb"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/poet/internal/rpc"
)

// quick returns a network whose rounds take a second.
func quick() network.Params {
	p := network.Standalone()
	p.Genesis.Time = time.Now()
	p.LayersPerEpoch, p.LayerDuration = 10, 150*time.Millisecond
	p.Poet.PhaseShift, p.Poet.CycleGap = 700*time.Millisecond, 500*time.Millisecond
	return p
}

type world struct {
	t       *testing.T
	url     string
	cfg     Config
	dir     string
	clock   *clocktest.Manual // with the real clock, a slow processor would miss rounds
	paused  func() bool
	withATX func(context.Context, []wire.NodeID) ([]wire.NodeID, error)
}

func newWorld(t *testing.T) *world {
	w := &world{t: t, url: storetest.URL(t, Schema()), dir: t.TempDir()}
	w.cfg = Config{
		Network: quick(), PoET: settings.PoET{Listen: "127.0.0.1:0", ListenRPC: "127.0.0.1:0"}, Dir: w.dir,
		ConnLimits: config.Defaults().Smeshery.Limits,
		Process:    lease.Process{LeaseTTL: time.Minute, ExclusiveID: "test"},
	}
	w.clock = clocktest.At(w.cfg.Network.Genesis.Time)
	return w
}

// begin sets the clock to the start of a round, and returns the number of its leaves once the worker has some.
func (w *world) begin(s *Service, round uint32) (leaves uint64) {
	w.clock.Set(s.schedule.RoundStart(round))
	require.Eventually(w.t, func() bool {
		var at uint32
		at, leaves = s.worker.Load().Leaves()
		return at == round && leaves > 1000
	}, 10*time.Minute, time.Millisecond)
	return leaves
}

// pass moves the clock through a round, and returns its proof.
func (w *world) pass(s *Service, round uint32) rest.Proof {
	w.begin(s, round)
	w.clock.Set(s.schedule.RoundEnd(round))
	return w.proof(s, strconv.Itoa(int(round)))
}

// start runs a service and returns a function that stops it.
func (w *world) start(change func(*Config)) (*Service, func()) {
	cfg := w.cfg
	if change != nil {
		change(&cfg)
	}
	log := telemetry.NewLogger(io.Discard, telemetry.DefaultLogConfig())
	s, err := New(cfg, Deps{
		DB: storetest.Open(w.t, w.url, "poet"), Log: log, Registry: prometheus.NewPedanticRegistry(),
		Now: w.clock.Now, Paused: w.paused, WithATX: w.withATX,
	})
	require.NoError(w.t, err)
	require.Error(w.t, s.Ready())
	ctx, cancel := context.WithCancel(w.t.Context())
	done := make(chan error, 1)
	go func() { done <- s.Run(ctx) }()
	require.Eventually(w.t, func() bool { return s.Ready() == nil }, 10*time.Second, time.Millisecond)
	stop := sync.OnceFunc(func() { cancel(); require.NoError(w.t, <-done) })
	w.t.Cleanup(stop)
	return s, stop
}

func (w *world) call(s *Service, method, path string, body []byte) (int, []byte) {
	req, err := http.NewRequestWithContext(w.t.Context(), method, fmt.Sprintf("http://%s%s", s.Addr(), path),
		bytes.NewReader(body))
	require.NoError(w.t, err)
	resp, err := http.DefaultClient.Do(req)
	require.NoError(w.t, err)
	defer func() { _ = resp.Body.Close() }()
	raw, err := io.ReadAll(resp.Body)
	require.NoError(w.t, err)
	return resp.StatusCode, raw
}

func (w *world) pow(s *Service) poet.PowParams {
	code, body := w.call(s, http.MethodGet, "/v1/pow_params", nil)
	require.Equal(w.t, 200, code)
	params, err := rest.ParsePowParams(body)
	require.NoError(w.t, err)
	return params
}

func request(key ed25519.PrivateKey, challenge byte, pow poet.PowParams) *rest.SubmitRequest {
	r := &rest.SubmitRequest{
		Prefix: []byte("net"), Challenge: bytes.Repeat([]byte{challenge}, 32),
		Pubkey: key.Public().(ed25519.PublicKey), Pow: pow,
	}
	r.Signature = ed25519.Sign(key, append([]byte("net"), r.Challenge...))
	return r
}

func key(i byte) ed25519.PrivateKey { return ed25519.NewKeyFromSeed(bytes.Repeat([]byte{i}, 32)) }

func (w *world) register(s *Service, r *rest.SubmitRequest) rest.Registered {
	code, body := w.call(s, http.MethodPost, "/v1/submit", r.Body())
	require.Equal(w.t, 200, code, "%s", body)
	registered, err := rest.ParseRegistered(body)
	require.NoError(w.t, err)
	return registered
}

func (w *world) proof(s *Service, round string) rest.Proof {
	var raw []byte
	require.Eventually(w.t, func() bool {
		code, body := w.call(s, http.MethodGet, "/v1/proofs/"+round, nil)
		raw = body
		return code == 200
	}, 30*time.Second, 10*time.Millisecond)
	proof, err := rest.ParseProof(raw)
	require.NoError(w.t, err)
	return proof
}

// check verifies a published proof as a node would.
func (w *world) check(round string, proof rest.Proof, challenges ...byte) {
	var members []poet.Node
	for _, m := range proof.Members {
		members = append(members, [32]byte(m))
	}
	message := poettest.NewMessage(proof.Proof, proof.Pubkey, round, members)
	require.NoError(w.t, poet.VerifyMessage(message))
	tree := poettest.NewTree(members)
	for _, c := range challenges {
		_, ok := tree.ProveChallenge(poet.Node(bytes.Repeat([]byte{c}, 32)))
		require.True(w.t, ok, "challenge %d", c)
	}
	require.Len(w.t, members, len(challenges))
}

func TestRound_FromRegistrationToProof(t *testing.T) {
	w := newWorld(t)
	s, _ := w.start(nil)
	pow := w.pow(s)
	first := w.register(s, request(key(1), 7, pow))
	require.LessOrEqual(t, first.Remaining, 10*time.Second)
	require.Equal(t, first.RoundID, w.register(s, request(key(1), 7, pow)).RoundID) // a repeat
	code, body := w.call(s, http.MethodPost, "/v1/submit", request(key(1), 8, pow).Body())
	require.Equal(t, 409, code, "%s", body)
	bad := request(key(2), 8, pow)
	bad.Signature[0]++
	code, _ = w.call(s, http.MethodPost, "/v1/submit", bad.Body())
	require.Equal(t, 400, code)

	conn, err := grpc.NewClient(s.RPCAddr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	require.NoError(t, err)
	defer func() { _ = conn.Close() }()
	client := rpc.NewPoetServiceClient(conn)
	r := request(key(3), 9, pow)
	reply, err := client.Submit(t.Context(), &pb.SubmitRequest{
		Prefix: r.Prefix, Challenge: r.Challenge, Pubkey: r.Pubkey, Signature: r.Signature,
		PowParams: &pb.PowParams{Difficulty: pow.Difficulty, Challenge: pow.Challenge},
	})
	require.NoError(t, err)
	require.Equal(t, first.RoundID, reply.GetRoundId())
	_, err = client.Proof(t.Context(), &pb.ProofRequest{RoundId: first.RoundID})
	require.Equal(t, codes.NotFound, status.Code(err))
	info, err := client.Info(t.Context(), &pb.InfoRequest{})
	require.NoError(t, err)
	require.Equal(t, w.cfg.Network.Poet.PhaseShift, info.GetPhaseShift().AsDuration())

	proof := w.pass(s, 0)
	require.Equal(t, info.GetServicePubkey(), proof.Pubkey)
	w.check(first.RoundID, proof, 7, 9)
	overRPC, err := client.Proof(t.Context(), &pb.ProofRequest{RoundId: first.RoundID})
	require.NoError(t, err)
	require.Equal(t, proof.Proof.LeafCount, overRPC.GetProof().GetLeaves())
	// The proof's root is the next challenge; the previous challenge stays valid.
	require.Eventually(t, func() bool { return bytes.Equal(w.pow(s).Challenge, proof.Proof.Root) }, 10*time.Second,
		10*time.Millisecond)
	next := w.register(s, request(key(4), 10, pow))
	require.NotEqual(t, first.RoundID, next.RoundID)
}

// A worker that is stopped in the middle of a round resumes it after a restart. Meanwhile
// another front end accepts registrations.
func TestWorker_ResumesARound(t *testing.T) {
	w := newWorld(t)
	front, _ := w.start(func(c *Config) { c.Dir = "" })
	first, stop := w.start(func(c *Config) { c.Listen = "" })
	registered := w.register(front, request(key(1), 7, w.pow(front)))
	before := w.begin(first, 0)
	stop()
	w.clock.Set(first.schedule.RoundEnd(0))
	tick := before + 20_000
	_, _ = w.start(func(c *Config) { c.Listen, c.Network.TickSize = "", tick })
	proof := w.proof(front, registered.RoundID)
	require.GreaterOrEqual(t, proof.Proof.LeafCount, tick, "a shorter proof would give no weight")
	w.check(registered.RoundID, proof, 7)
}

// When the clock is set back, the open round stays open with its members. When it is set
// forward, the rounds it passes are lost, and the next one is normal.
func TestRounds_SurviveClockChanges(t *testing.T) {
	w := newWorld(t)
	s, _ := w.start(nil)
	first := w.register(s, request(key(1), 7, w.pow(s)))
	w.clock.Set(w.clock.Now().Add(-2 * time.Second)) // before the round was opened
	second := w.register(s, request(key(2), 8, w.pow(s)))
	require.Equal(t, first.RoundID, second.RoundID)
	w.check(first.RoundID, w.pass(s, 0), 7, 8)
	w.clock.Set(s.schedule.RoundEnd(39))
	require.Equal(t, "40", w.register(s, request(key(3), 9, w.pow(s))).RoundID)
	w.check("40", w.pass(s, 40), 9)
}

func TestRegistrations_Concurrent(t *testing.T) {
	w := newWorld(t)
	w.withATX = func(_ context.Context, all []wire.NodeID) ([]wire.NodeID, error) { return all, nil }
	s, _ := w.start(func(c *Config) {
		c.Network.Poet.PhaseShift, c.Network.LayerDuration = 30*time.Second, 10*time.Second
		c.MaxMembers = 200
	})
	pow := w.pow(s)
	var group sync.WaitGroup
	codes := make([]int, 200)
	for i := range codes {
		group.Go(func() {
			codes[i], _ = w.call(s, http.MethodPost, "/v1/submit", request(key(byte(i)), byte(i), pow).Body())
		})
	}
	group.Wait()
	accepted := 0
	for _, code := range codes {
		if code == 200 {
			accepted++
		} else {
			require.Equal(t, 429, code) // queued registrations count as members
		}
	}
	require.Greater(t, accepted, 150)
	more, _ := w.call(s, http.MethodPost, "/v1/submit", make([]byte, maxBody+1))
	require.Equal(t, 413, more)
}

// The client of a write that hangs has aborted its request, so the write must not delay the next ones.
func TestRegistrations_AfterAWriteThatHangs(t *testing.T) {
	w := newWorld(t)
	s, _ := w.start(func(c *Config) { c.Network.Poet.PhaseShift, c.Network.LayerDuration = time.Hour, time.Hour })
	pow, admin := w.pow(s), storetest.Open(t, w.url, "")
	w.register(s, request(key(1), 1, pow))
	blocked := request(key(2), 2, pow)
	tx, err := admin.Begin(t.Context())
	require.NoError(t, err)
	defer func() { _ = tx.Rollback(t.Context()) }()
	_, err = tx.Exec(t.Context(), "INSERT INTO poet.registrations (round, node_id, challenge) VALUES (0, $1, $1)",
		blocked.Pubkey)
	require.NoError(t, err)

	submit := func(ctx context.Context, r *rest.SubmitRequest) int {
		post := rest.Request{Method: http.MethodPost, Path: submitPath, Body: r.Body()}
		return s.registry.Load().Handle(ctx, post).Status
	}
	first, abort := context.WithCancel(t.Context())
	go submit(first, blocked)
	require.Eventually(t, func() bool {
		const waits = "SELECT EXISTS (SELECT FROM pg_locks WHERE $1 = ANY (pg_blocking_pids(pid)))"
		var hangs bool
		return admin.QueryRow(t.Context(), waits, tx.Conn().PgConn().PID()).Scan(&hangs) == nil && hangs
	}, 10*time.Second, time.Millisecond)
	abort()
	next, cancel := context.WithTimeout(t.Context(), 10*time.Second) // below the limit of a write
	defer cancel()
	require.Equal(t, http.StatusOK, submit(next, request(key(3), 3, pow)))
}

// Registrations of one address above its limit cost no signature check and no row; other
// addresses register as before.
func TestRegistrations_AreLimitedByAddress(t *testing.T) {
	w := newWorld(t)
	s, _ := w.start(func(c *Config) {
		c.Network.Poet.PhaseShift, c.Network.LayerDuration = 30*time.Second, 10*time.Second
		c.Registrations, c.PowDifficulty = 1, 4
	})
	pow := w.pow(s)
	require.EqualValues(t, 4, pow.Difficulty)
	codes := map[int]int{}
	for i := range 100 {
		code, _ := w.call(s, http.MethodPost, "/v1/submit", request(key(byte(i)), byte(i), pow).Body())
		codes[code]++
	}
	require.Greater(t, codes[429], 80, codes)
	require.Equal(t, 100, codes[429]+codes[200]+codes[400], codes)

	conn, err := grpc.NewClient(s.RPCAddr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	require.NoError(t, err)
	defer func() { _ = conn.Close() }()
	_, err = rpc.NewPoetServiceClient(conn).Submit(t.Context(), &pb.SubmitRequest{})
	require.Equal(t, codes429, status.Code(err), "the limit applies to gRPC, too")

	r := request(key(200), 200, pow)
	for r.Nonce = 0; poet.VerifyPow(pow, r.Pubkey, r.Challenge, r.Nonce) != nil; r.Nonce++ {
	}
	from := &http.Transport{DialContext: (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)}}).DialContext}
	defer from.CloseIdleConnections()
	response, err := (&http.Client{Transport: from}).Post("http://"+s.Addr().String()+"/v1/submit",
		"application/json", bytes.NewReader(r.Body()))
	require.NoError(t, err)
	_ = response.Body.Close()
	require.Equal(t, 200, response.StatusCode)
}

const codes429 = codes.ResourceExhausted

func TestRound_WithoutMembers(t *testing.T) {
	w := newWorld(t)
	s, _ := w.start(nil)
	require.Eventually(t, func() bool {
		return s.deps.DB.QueryRow(t.Context(), "SELECT FROM rounds").Scan() == nil
	}, 30*time.Second, time.Millisecond, "the worker opens round 0")
	proof := w.pass(s, 0)
	require.Empty(t, proof.Members)
	require.NoError(t, poet.VerifyProof(nil, &wire.PoetProof{
		PoetMerkleProof: proof.Proof.PoetMerkleProof, LeafCount: proof.Proof.LeafCount,
	}, poet.SecurityParam))
}

func TestRun_RefusesAnotherCalendar(t *testing.T) {
	w := newWorld(t)
	_, stop := w.start(nil)
	stop()
	w.cfg.Network.Poet.CycleGap /= 2
	s, err := New(w.cfg, Deps{
		DB: storetest.Open(t, w.url, "poet"), Log: telemetry.NewLogger(io.Discard, telemetry.DefaultLogConfig()),
	})
	require.NoError(t, err)
	require.ErrorContains(t, s.Run(t.Context()), "another schedule")
}

func TestClaim_KeyFileReplacesTheGeneratedKey(t *testing.T) {
	w := newWorld(t)
	s := &Service{cfg: w.cfg, deps: Deps{DB: storetest.Open(t, w.url, "poet")}}
	generated, err := s.loadIdentity(t.Context())
	require.NoError(t, err)
	s.cfg.KeyFile = filepath.Join(t.TempDir(), "poet.key")
	_, err = s.loadIdentity(t.Context())
	require.ErrorIs(t, err, os.ErrNotExist)
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	require.NoError(t, os.WriteFile(s.cfg.KeyFile, append(keyfile.FormatSeed(key), '\n'), 0o600))
	given, err := s.loadIdentity(t.Context())
	require.NoError(t, err)
	require.Equal(t, key, given.Key)
	require.Equal(t, generated.PowChallenge, given.PowChallenge)
}

func TestNew_ReportsAllProblems(t *testing.T) {
	wrong := settings.PoET{PowDifficulty: 300, ListenConfig: "0.0.0.0:50003"}
	_, err := New(Config{PoET: wrong, StoredLayer: 40}, Deps{})
	for _, what := range []string{
		"configuration listener", "network", "nothing to do", "pow difficulty", "stored layer", "deps",
	} {
		require.ErrorContains(t, err, what)
	}
}

func TestStoredLayer_DependsOnRoundDuration(t *testing.T) {
	require.EqualValues(t, 1, storedLayer(30*time.Second))
	require.EqualValues(t, 8, storedLayer(time.Hour*5))
	require.EqualValues(t, poet.DefaultStoredLayer, storedLayer(13*24*time.Hour))
}

func TestTrustedKeys_FollowTheKeyFile(t *testing.T) {
	w := newWorld(t)
	path := filepath.Join(t.TempDir(), "certifier.pub")
	trust := func(certifier ed25519.PrivateKey) string {
		text := base64.StdEncoding.EncodeToString(certifier.Public().(ed25519.PublicKey))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		return text
	}
	trust(key(1))
	s, _ := w.start(func(c *Config) {
		c.CertifierURL, c.CertifierKeyFile = "http://certifier.example", path
		c.Network.Poet.PhaseShift, c.Network.LayerDuration = 30*time.Second, 10*time.Second
	})
	submit := func(certifier ed25519.PrivateKey) int {
		signed, err := poet.SignCertificate(certifier, poet.Certificate{Pubkey: key(9).Public().(ed25519.PublicKey)})
		require.NoError(t, err)
		r := request(key(9), 7, poet.PowParams{})
		r.Certificate = &signed
		code, _ := w.call(s, http.MethodPost, "/v1/submit", r.Body())
		return code
	}
	require.NoError(t, os.Truncate(path, 0))
	require.Equal(t, http.StatusOK, submit(key(1)))
	require.Equal(t, http.StatusUnauthorized, submit(key(2)))

	rotated := trust(key(2))
	_, info := w.call(s, http.MethodGet, "/v1/info", nil)
	require.Contains(t, string(info), rotated)
	require.Equal(t, http.StatusOK, submit(key(2)))
	require.Equal(t, http.StatusUnauthorized, submit(key(1)))
}

func TestTrustedKeys_Reload(t *testing.T) {
	w := newWorld(t)
	keys := t.TempDir()
	store := func(name string, key ed25519.PrivateKey) {
		text := base64.StdEncoding.EncodeToString(key.Public().(ed25519.PublicKey))
		require.NoError(t, os.WriteFile(filepath.Join(keys, name), []byte(text+"\n"), 0o600))
	}
	store("first.key", key(1))
	s, _ := w.start(func(c *Config) {
		c.ListenConfig, c.CertifierKeys = "127.0.0.1:0", keys
		c.Network.Poet.PhaseShift, c.Network.LayerDuration = 30*time.Second, 10*time.Second
	})
	conn, err := grpc.NewClient(s.ConfigAddr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	require.NoError(t, err)
	defer func() { _ = conn.Close() }()
	client := rpc.NewConfigurationServiceClient(conn)

	certificate, err := poet.SignCertificate(key(2), poet.Certificate{Pubkey: key(9).Public().(ed25519.PublicKey)})
	require.NoError(t, err)
	r := request(key(9), 7, poet.PowParams{})
	r.Certificate, r.Hint = &certificate, key(2).Public().(ed25519.PublicKey)[:poet.CertificateHintSize]
	code, _ := w.call(s, http.MethodPost, "/v1/submit", r.Body())
	require.Equal(t, 401, code)
	store("second.key", key(2))
	_, err = client.ReloadTrustedKeys(t.Context(), &emptypb.Empty{})
	require.NoError(t, err)
	w.register(s, r)

	require.NoError(t, os.WriteFile(filepath.Join(keys, "third.key"), []byte("no key"), 0o600))
	_, err = client.ReloadTrustedKeys(t.Context(), &emptypb.Empty{})
	require.ErrorContains(t, err, "third.key")
	w.register(s, r) // the previous keys stay valid

	plain, _ := newWorld(t).start(nil)
	require.ErrorIs(t, plain.reloadTrusted(), errNoCertificates)
}

// Otherwise the front end would accept registrations for rounds on which nothing works.
func TestRun_FailsAtOnceWithoutItsWorkDirectory(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.cfg.Dir = filepath.Join(w.dir, "file")
	require.NoError(t, os.WriteFile(w.cfg.Dir, nil, 0o600))
	s, err := New(w.cfg, Deps{
		DB:       storetest.Open(t, w.url, "poet"),
		Log:      telemetry.NewLogger(io.Discard, telemetry.DefaultLogConfig()),
		Registry: prometheus.NewPedanticRegistry(),
		Now:      w.clock.Now,
	})
	require.NoError(t, err)

	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	require.ErrorContains(t, s.Run(ctx), "work directory")
	require.NoError(t, ctx.Err(), "Run has kept the error until it was stopped")
}
