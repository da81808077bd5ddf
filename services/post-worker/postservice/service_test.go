package postservice

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/internal/testutil/certtest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

var (
	pow    = randomx.NewLazy(randomx.Config{Key: []byte(post.PowKey)}, 0)
	quiet  = slog.New(slog.DiscardHandler)
	params = post.Params{
		MinNumUnits: 1, MaxNumUnits: 2, LabelsPerUnit: 256, K1: 12, K2: 4,
		PowDifficulty: [32]byte{0xff}, Scrypt: post.Scrypt{N: 2, R: 1, P: 1},
	}
)

// world is the node's side, behind mutual TLS.
type world struct {
	cfg      Config
	service  *Service
	streams  chan stream
	maySolve chan struct{}
}

type stream struct {
	pb.PostService_RegisterServer
	end context.CancelFunc
}

func (w *world) Register(s pb.PostService_RegisterServer) error {
	ctx, end := context.WithCancel(s.Context())
	w.streams <- stream{s, end}
	<-ctx.Done()
	return nil
}

func (w *world) Solve(ctx context.Context, task post.PowTask) (uint64, error) {
	select {
	case <-w.maySolve:
	case <-ctx.Done():
	}
	return pow.Solve(ctx, task)
}

func newWorld(t *testing.T, identities byte) *world {
	ca := certtest.New(t)
	files := mtls.Files{CA: ca.File}
	files.Cert, files.Key = ca.Issue(t)
	secure, err := files.Load()
	require.NoError(t, err)
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	w := &world{streams: make(chan stream, identities), maySolve: make(chan struct{})}
	w.cfg = Config{
		Address: "https://" + l.Addr().String(), TLS: files, Prove: postdata.ProveConfig{
			Params: params, Nonces: 16, Solver: w, Pow: pow,
		},
	}
	server := grpc.NewServer(grpc.Creds(credentials.NewTLS(secure)))
	pb.RegisterPostServiceServer(server, w)
	go func() { _ = server.Serve(l) }()
	t.Cleanup(server.Stop)
	for id := range identities {
		w.cfg.Dirs = append(w.cfg.Dirs, t.TempDir())
		s, err := postdata.Open(postdata.Options{
			Dir: postdata.At(w.cfg.Dirs[id]), NodeID: wire.NodeID{id}, NumUnits: 1, MaxFileSize: 4096, BatchSize: 256,
			Params: params, Engine: cpu.New(1),
		})
		require.NoError(t, err)
		require.NoError(t, s.Run(t.Context()))
	}
	return w
}

func start(t *testing.T, identities byte) *world {
	return newWorld(t, identities).start(t)
}

func (w *world) start(t *testing.T) *world {
	var err error
	w.service, err = New(w.cfg, quiet)
	require.NoError(t, err)
	ended := make(chan error)
	go func() { ended <- w.service.Run(t.Context()) }()
	t.Cleanup(func() { require.NoError(t, <-ended) })
	return w
}

func (w *world) await(t *testing.T, path, status string) {
	t.Helper()
	require.Eventually(t, func() bool {
		r := httptest.NewRecorder()
		w.service.Operator().ServeHTTP(r, httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, nil))
		return r.Body.String() == status
	}, 2*time.Minute, 10*time.Millisecond)
}

func (s stream) ask(t *testing.T, request *pb.NodeRequest) *pb.ServiceResponse {
	require.NoError(t, s.Send(request))
	response, err := s.Recv()
	require.NoError(t, err)
	return response
}

func (s stream) prove(t *testing.T, challenge wire.Hash32, status pb.GenProofStatus) *pb.GenProofResponse {
	t.Helper()
	r := s.ask(t, &pb.NodeRequest{
		Kind: &pb.NodeRequest_GenProof{GenProof: &pb.GenProofRequest{Challenge: challenge[:]}},
	}).GetGenProof()
	require.Equal(t, status, r.GetStatus())
	return r
}

const statusOK, statusError = pb.GenProofStatus_GEN_PROOF_STATUS_OK, pb.GenProofStatus_GEN_PROOF_STATUS_ERROR

func TestService_ProofSurvivesConnection(t *testing.T) {
	needs.Time(t)
	w, challenge := start(t, 1), wire.Hash32{1}
	s := <-w.streams
	require.Equal(t, statusError, s.ask(t, &pb.NodeRequest{}).GetGenProof().GetStatus())
	w.await(t, "/status", `"Idle"`)
	require.Nil(t, s.prove(t, challenge, statusOK).GetProof())
	w.await(t, "/status", `{"Proving":{"nonces":{"start":0,"end":16},"position":0}}`)
	s.prove(t, wire.Hash32{2}, statusError)
	s.end()
	s = <-w.streams
	close(w.maySolve)
	w.await(t, "/status", `"DoneProving"`)
	r := s.prove(t, challenge, statusOK)
	require.Equal(t, challenge[:], r.GetMetadata().GetChallenge())
	v, err := post.NewVerifier(params, pow, 1)
	require.NoError(t, err)
	require.NoError(t, v.Verify(&post.Task{
		Proof: post.Proof{
			Nonce: r.GetProof().GetNonce(), Indices: r.GetProof().GetIndices(), Pow: r.GetProof().GetPow(),
		},
		Statement: post.Statement{Challenge: challenge, NumUnits: 1}, Select: post.All(),
	}))
	w.await(t, "/status", `"Idle"`)
}

func TestService_EachIdentityRecoversFromFailure(t *testing.T) {
	w := start(t, 2)
	close(w.maySolve)
	for range 2 {
		s := <-w.streams
		id := s.identity(t)
		finish := func(status pb.GenProofStatus) *pb.GenProofResponse {
			s.prove(t, wire.Hash32{}, statusOK)
			w.await(t, "/status/"+id.String(), `"DoneProving"`)
			return s.prove(t, wire.Hash32{}, status)
		}
		file := filepath.Join(w.cfg.Dirs[id[0]], postdata.FileName(0))
		require.NoError(t, os.Rename(file, file+".away"))
		finish(statusError)
		require.NoError(t, os.Rename(file+".away", file))
		require.Equal(t, id[:], finish(statusOK).GetMetadata().GetMeta().GetNodeId())
	}
}

func (s stream) identity(t *testing.T) wire.NodeID {
	return wire.NodeID(s.ask(t, &pb.NodeRequest{Kind: &pb.NodeRequest_Metadata{Metadata: &pb.MetadataRequest{}}}).
		GetMetadata().GetMeta().GetNodeId())
}

func TestService_ServesOthersUntilBadDirectoriesReturn(t *testing.T) {
	w := newWorld(t, 3)
	dirs, corrupt := w.cfg.Dirs, t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(corrupt, post.MetadataFile), []byte("{"), 0o600))
	require.NoError(t, os.Rename(dirs[1], dirs[1]+".unmounted"))
	returned := diskwatch.Call(dirs[0])
	require.Eventually(t, func() bool { return hangs(t, dirs[0]) }, time.Minute, 10*time.Millisecond)
	w.cfg.Dirs, w.cfg.Reconnect = slices.Concat(dirs, []string{corrupt, dirs[2]}), 10*time.Millisecond
	w.start(t)
	require.Equal(t, wire.NodeID{2}, (<-w.streams).identity(t))
	require.NoError(t, os.Rename(dirs[1]+".unmounted", dirs[1]))
	require.Equal(t, wire.NodeID{1}, (<-w.streams).identity(t))
	returned()
	require.Equal(t, wire.NodeID{0}, (<-w.streams).identity(t))
}

// hangs reports whether a directory gets no more work, whatever its timeout.
func hangs(t *testing.T, dir string) bool {
	_, err := diskwatch.Run(t.Context(), dir, time.Second, func(context.Context) (int, error) { return 0, nil })
	return err != nil
}

func TestService_NamesWhatIsWrong(t *testing.T) {
	w := newWorld(t, 1)
	for message, change := range map[string]func(*Config){
		"expected http://":         func(c *Config) { c.Address = "ftp://node" },
		"TLS requires all":         func(c *Config) { c.TLS = mtls.Files{} },
		"1 units, expected 2 to 2": func(c *Config) { c.Prove.Params.MinNumUnits = 2 },
		"multiple of 16":           func(c *Config) { c.Prove.Nonces = 17 },
		"metadata file is missing": func(c *Config) { c.Dirs = []string{t.TempDir()} },
		"not other.example":        func(c *Config) { c.Domain = "other.example" },
		"max retries (2) reached":  func(c *Config) { c.TLS.CA, c.MaxRetries = certtest.New(t).File, 2 },
	} {
		cfg := w.cfg
		change(&cfg)
		s, err := New(cfg, quiet)
		if err == nil {
			err = s.Run(t.Context())
		}
		require.ErrorContains(t, err, message)
	}
}

func TestService_ReconnectsWithRenewedFiles(t *testing.T) {
	w := start(t, 1)
	first := <-w.streams
	ca := certtest.New(t)
	cert, key := ca.Issue(t)
	files := w.cfg.TLS // the node uses them too
	for from, to := range map[string]string{ca.File: files.CA, cert: files.Cert, key: files.Key} {
		require.NoError(t, os.Rename(from, to))
	}
	first.end()
	select {
	case <-w.streams:
	case <-time.After(time.Minute):
		t.Fatal("the service has not reconnected")
	}
}
