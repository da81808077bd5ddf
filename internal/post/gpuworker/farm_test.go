package gpuworker

import (
	"context"
	"encoding/binary"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/post/provider"
	"github.com/smeshery/smeshery/pkg/post"
)

var discard = slog.New(slog.DiscardHandler)

// cheap is a label function that costs nanoseconds.
type cheap struct{}

func cheapLabel(commitment *[32]byte, index uint64) uint64 {
	x := (index + 1 + uint64(commitment[0])<<56) * 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

func (cheap) Fill(places []post.Place, out []post.FullLabel) {
	for i, at := range places {
		cheapLabels(post.LabelJob{Commitment: at.Commitment, Start: at.Index}, out[i][:post.LabelSize])
	}
}

func cheapLabels(job post.LabelJob, out []byte) {
	for index := job.Start; len(out) > 0; index, out = index+1, out[post.LabelSize:] {
		binary.BigEndian.PutUint64(out, cheapLabel(&job.Commitment, index))
		binary.BigEndian.PutUint64(out[8:], index)
	}
}

// card is a device that computes cheap labels.
type card struct {
	// speed is in labels per second; 0 takes no time.
	speed float64
	// after, if set, may change the labels of a range, or fail. It and labels leave out the label of prepare.
	after  func(job post.LabelJob, out []byte) error
	labels atomic.Uint64
}

func (*card) Launch() uint64 { return minOffer }
func (*card) Close()         {}

func (c *card) Labels(job post.LabelJob, out []byte) (post.NonceSearch, error) {
	count := len(out) / post.LabelSize
	if c.speed > 0 {
		time.Sleep(time.Duration(float64(count) / c.speed * float64(time.Second)))
	}
	cheapLabels(job, out)
	if count == 1 {
		return post.NonceSearch{}, nil
	}
	c.labels.Add(uint64(count))
	if c.after != nil {
		return post.NonceSearch{}, c.after(job, out)
	}
	return post.NonceSearch{}, nil
}

// farm is a network in memory, for a bubble of synctest. The name "gpus" has the addresses of all its workers.
type farm struct {
	t       *testing.T
	running sync.WaitGroup
	mu      sync.Mutex
	workers map[netip.Addr]handler
	clients byte
}

// handler is the server's side of a connection.
type handler func(conn net.Conn, client string)

func newFarm(t *testing.T) *farm {
	f := &farm{t: t, workers: make(map[netip.Addr]handler)}
	t.Cleanup(f.running.Wait)
	return f
}

// inFarm runs a test with a new farm, on a virtual clock.
func inFarm(t *testing.T, test func(*testing.T, *farm)) {
	synctest.Test(t, func(t *testing.T) { test(t, newFarm(t)) })
}

// add adds a worker, and returns its address.
func (f *farm) add(h handler) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	ip := netip.AddrFrom4([4]byte{10, 0, 0, byte(len(f.workers) + 1)})
	f.workers[ip] = h
	return net.JoinHostPort(ip.String(), Port)
}

func devicesOf(engines ...provider.Engine) (devices []provider.Device) {
	for i, e := range engines {
		devices = append(devices, provider.Device{Provider: provider.Provider{ID: uint32(i)}, Engine: e})
	}
	return devices
}

// serving returns the handler of a real server.
func serving(ctx context.Context, cards ...provider.Engine) handler {
	s := &Server{log: discard, queue: newDeviceQueue(devicesOf(cards...), discard, nil)}
	if s.queue.reference != nil {
		s.queue.reference = func(uint64) (labeler, error) { return cheap{}, nil }
	}
	return func(conn net.Conn, client string) {
		_ = s.serve(ctx, conn, client)
		if ctx.Err() != nil {
			_ = conn.Close()
			s.queue.close()
		}
	}
}

func (f *farm) server(cards ...provider.Engine) string {
	return f.add(serving(f.t.Context(), cards...))
}

// testWindow has the same relation to a range of the tests' cards as windowLabels has to one of a GPU.
const testWindow = 1 << 17

func (f *farm) client() *Client {
	f.clients++
	return f.clientOn(fmt.Sprint("rack", f.clients))
}

// clientOn returns a client with the certificate of a storage server.
func (f *farm) clientOn(from string) *Client {
	return &Client{
		names: []string{"gpus:" + Port}, log: discard, workers: newWorkers(discard), window: testWindow,
		labeler: func(uint64) (labeler, error) { return cheap{}, nil },
		lookup: func(context.Context, string, string) (all []netip.Addr, _ error) {
			f.mu.Lock()
			defer f.mu.Unlock()
			for ip := range f.workers {
				all = append(all, ip)
			}
			return all, nil
		},
		dial: func(_ context.Context, address string) (net.Conn, error) { return f.dial(address, from) },
	}
}

func (f *farm) dial(address string, from string) (net.Conn, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	h := f.workers[netip.MustParseAddrPort(address).Addr()]
	if h == nil {
		return nil, syscall.ECONNREFUSED
	}
	near, far := net.Pipe()
	f.running.Go(func() {
		defer far.Close()
		h(far, from)
	})
	return near, nil
}

func open(t testing.TB, c *Client, data Data) *Stream {
	data.N = 2
	s, err := c.Open(t.Context(), data)
	require.NoError(t, err)
	t.Cleanup(s.Close)
	return s
}

// read reads labels like postdata, and compares them and their nonce with the true ones, in any goroutine.
func read(t *testing.T, s *Stream, job post.LabelJob, count uint64) (took time.Duration) {
	began := time.Now()
	difficulty, _ := post.VRFDifficulty(s.data.End)
	job.N, job.Difficulty = 2, &difficulty
	for end := job.Start + count; job.Start < end; job.Start += s.BatchSize() {
		got := make([]byte, min(s.BatchSize(), end-job.Start)*post.LabelSize)
		found, err := s.Labels(job, got)
		expected, search := make([]byte, len(got)), post.NonceSearch{Limit: difficulty}
		cheapLabels(job, expected)
		for i := 0; i < len(expected); i += post.LabelSize {
			if expected[i] <= difficulty[0] {
				var label post.FullLabel
				copy(label[:], expected[i:i+post.LabelSize])
				search.Offer(job.Start+uint64(i/post.LabelSize), &label)
			}
		}
		if !assert.NoError(t, err) || !assert.True(t, string(expected) == string(got), "from %d on", job.Start) ||
			!assert.Equal(t, search, found) {
			break
		}
	}
	return time.Since(began)
}

// initialize reads all labels of new data.
func initialize(t *testing.T, c *Client, labels uint64) time.Duration {
	return read(t, open(t, c, Data{End: labels}), post.LabelJob{}, labels)
}
