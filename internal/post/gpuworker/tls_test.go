package gpuworker

import (
	"crypto/tls"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/post/provider"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/workertest"
	"github.com/smeshery/smeshery/pkg/post"
)

// listen runs a server on loopback until the test ends.
func listen(t testing.TB, certs string, engine provider.Engine) string {
	s, err := Listen(t.Context(), ServerConfig{
		Address: "127.0.0.1:0", Certs: certs, Devices: devicesOf(engine), Log: discard,
	})
	require.NoError(t, err)
	var running sync.WaitGroup
	running.Go(func() { assert.NoError(t, s.Run(t.Context())) })
	t.Cleanup(running.Wait)
	return s.Addr().String()
}

func newClient(t testing.TB, certs string, names ...string) *Client {
	log := slog.New(slog.NewTextHandler(t.Output(), nil))
	c, err := NewClient(ClientConfig{Names: names, Certs: certs, Log: log})
	require.NoError(t, err)
	return c
}

func TestServer_ServesOnlyTheStorageWorkersOfItsNode(t *testing.T) {
	farm := workertest.New(t)
	address := listen(t, farm.Join("gpu1", contract.GPURole), new(card))
	storage := farm.Join("rack1", contract.StorageRole)
	require.NoError(t, newClient(t, storage, address).Probe(t.Context()))
	require.NoError(t, newClient(t, farm.Dir, address).Probe(t.Context()), "the worker in the node's process")

	_, foreign := workertest.Pair(t)
	require.ErrorIs(t, newClient(t, foreign, address).Probe(t.Context()), enrollment.ErrUnknownPeer)
	others := []string{foreign, farm.Join("rack1", contract.GPURole), farm.Join("rack1", contract.K2PowRole)}
	for _, other := range others { // each accepts the server, because it gets the peers of the storage worker
		const file = enrollment.CredentialsFile
		require.NoError(t, os.Rename(filepath.Join(other, file), filepath.Join(storage, file)))
		require.ErrorContains(t, newClient(t, storage, address).Probe(t.Context()), "remote error: tls")
	}
}

func TestServer_RefusesAStorageWorkerOfRelease040(t *testing.T) {
	farm := workertest.New(t)
	address := listen(t, farm.Join("gpu1", contract.GPURole), new(card))
	own, err := enrollment.LoadCredentials(farm.Join("rack1", contract.StorageRole))
	require.NoError(t, err)
	old := tls.Dialer{Config: &tls.Config{
		Certificates: []tls.Certificate{own.Certificate}, NextProtos: []string{"smeshery-labels/1"},
		InsecureSkipVerify: true, //nolint:gosec // the test has started the server
	}}
	_, err = old.DialContext(t.Context(), "tcp", address)
	require.Equal(t, errclass.TLSRefused, errclass.Of(err), "%v", err)
}

func TestServer_RefusesAnotherCostThanItsNodes(t *testing.T) {
	farm := workertest.New(t)
	gpu := farm.Join("gpu1", contract.GPURole)
	require.NoError(t, enrollment.Trust{ScryptN: 2}.Store(gpu))
	address := listen(t, gpu, &cores{hook: func([]byte) {}})
	client := newClient(t, farm.Join("rack1", contract.StorageRole), address)
	ask := func(n uint64) error {
		conn, _, err := client.connect(t.Context(), address)
		require.NoError(t, err)
		defer conn.Close()
		_, err = awaitOffer(conn, request{N: n})
		return err
	}
	require.ErrorContains(t, ask(4), "N is 4, expected the node's 2")
	require.NoError(t, ask(2))
}

func TestRevocation_EndsOpenConnections(t *testing.T) {
	for _, revoked := range []string{"gpu1", "rack1"} {
		t.Run(revoked, func(t *testing.T) {
			t.Parallel()
			farm := workertest.New(t)
			address := listen(t, farm.Join("gpu1", contract.GPURole), new(card))
			client := newClient(t, farm.Join("rack1", contract.StorageRole), address)
			conn, _, err := client.connect(t.Context(), address)
			require.NoError(t, err)
			defer conn.Close()

			farm.Revoke(revoked)
			_, err = receiveReply(conn)
			require.True(t, disconnected(err), err)
			require.Error(t, client.Probe(t.Context()))
		})
	}
}

// cores computes true labels. Its hook may change the labels of a range.
type cores struct {
	card
	hook func(out []byte)
}

func (c *cores) Labels(job post.LabelJob, out []byte) (post.NonceSearch, error) {
	found, err := cpu.New(1).Labels(job, out)
	if len(out) > post.LabelSize {
		c.hook(out)
	}
	return found, err
}

// files initializes data, and returns the contents of its files.
func files(t *testing.T, engine post.Engine) map[string]string {
	dir := t.TempDir()
	session, err := postdata.Open(postdata.Options{
		Dir: postdata.At(dir), NumUnits: 1, MaxFileSize: 100_000 - 100_000%128, BatchSize: 1500, Engine: engine,
		Params: post.Params{MaxNumUnits: 1, LabelsPerUnit: 1 << 15, K1: 12, Scrypt: post.Scrypt{N: 2, R: 1, P: 1}},
	})
	require.NoError(t, err)
	require.NoError(t, session.Run(t.Context()))
	names, err := filepath.Glob(filepath.Join(dir, "*"))
	require.NoError(t, err)
	contents := make(map[string]string)
	for _, name := range names {
		raw, err := os.ReadFile(name)
		require.NoError(t, err)
		contents[filepath.Base(name)] = string(raw)
	}
	return contents
}

func TestStream_WritesTheFilesOfALocalRun(t *testing.T) {
	needs.Time(t)
	server, client := workertest.Pair(t)
	// No worker returns its first range before each has one.
	var began sync.WaitGroup
	var names []string
	for _, lies := range []bool{false, false, true} {
		began.Add(1)
		begin := sync.OnceFunc(began.Done)
		names = append(names, listen(t, server, &cores{hook: func(out []byte) {
			begin()
			began.Wait()
			for i := 15; lies && i < len(out); i += post.LabelSize {
				out[i] ^= 1
			}
		}}))
	}
	c := newClient(t, client, names...)
	require.Equal(t, files(t, cpu.New(1)), files(t, open(t, c, Data{End: 1 << 15})))
	require.Equal(t, Wrong, c.Status().Dropped[names[2]])
}

// costly takes the time of mainnet's labels, and returns cheap ones.
type costly struct{ *post.Labeler }

func (c costly) Fill(places []post.Place, out []post.FullLabel) {
	c.Labeler.Fill(places, out)
	cheap{}.Fill(places, out)
}

// cpuTime returns the seconds that this process has used.
func cpuTime(b *testing.B) float64 {
	var u syscall.Rusage
	require.NoError(b, syscall.Getrusage(syscall.RUSAGE_SELF, &u))
	return float64(u.Utime.Nano()+u.Stime.Nano()) / 1e9
}

// BenchmarkStream measures one stream from one faked device, over TLS on loopback. Both sides run in this process.
func BenchmarkStream(b *testing.B) {
	for name, create := range map[string]func(uint64) (labeler, error){
		"free samples": func(uint64) (labeler, error) { return cheap{}, nil },
		"mainnet's samples": func(uint64) (labeler, error) {
			l, err := post.NewLabeler(post.Scrypt{N: 8192, R: 1, P: 1})
			return costly{l}, err
		},
	} {
		b.Run(name, func(b *testing.B) {
			server, client := workertest.Pair(b)
			c := newClient(b, client, listen(b, server, new(card)))
			c.labeler = create
			s := open(b, c, Data{End: 1 << 36})
			difficulty, err := post.VRFDifficulty(1 << 36)
			require.NoError(b, err)
			job, out := post.LabelJob{N: 2, Difficulty: &difficulty}, make([]byte, s.BatchSize()*post.LabelSize)
			b.SetBytes(int64(len(out)))
			before := cpuTime(b)
			for b.Loop() {
				_, err := s.Labels(job, out)
				require.NoError(b, err)
				job.Start += s.BatchSize()
			}
			b.ReportMetric(float64(b.N*len(out))/1e6/(cpuTime(b)-before), "MB/cpu-s")
			require.Empty(b, c.Status().Dropped)
		})
	}
}
