package multinode

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// An attack is run by each of many clients until ctx ends. It returns no errors, since the
// network may reject everything.
type attack struct {
	name string
	run  func(ctx context.Context, target *target)
}

// target has the addresses of the network, and the source address of one client.
type target struct {
	public, json, poet string
	// grpc are gRPC ports, each with one of its methods.
	grpc   [][2]string
	dialer net.Dialer
}

// attacks on the public API and the PoET.
var attacks = []attack{
	{"streams that watch many ids", watchIDs},
	{"many layers as JSON", layersOverJSON},
	{"many layers", layersOverGRPC},
	{"unread streams", unreadStreams},
	{"silent connections and half of a request", halfSent},
	{"floods of HTTP2 frames", floods},
	{"calls without a request", halfOpenCalls},
	{"floods of connects", connects},
	{"registrations at the PoET", registrations},
}

const attackers = 50

// attackTime is how long each attack lasts: ATTACK_TIME, or a few layers.
func attackTime(t *testing.T) time.Duration {
	t.Helper()
	text := os.Getenv("ATTACK_TIME")
	if text == "" {
		return 3 * harness.QuickLayer / 2
	}
	d, err := time.ParseDuration(text)
	require.NoError(t, err)
	return d
}

// TestAttacked runs each attack with 50 clients on the public ports of a network. Hare must not
// fail, memory must not grow, and a new client must get replies.
//
//	ATTACK_TIME=10m go test -tags e2e -timeout 2h -v -run Attacked ./test/e2e/multinode
func TestAttacked(t *testing.T) {
	needs.Suite(t)
	post, poet := porttest.Reserve(t), porttest.Reserve(t)
	s := &attackedNode{
		Node: harness.NewStandalone(t, "--identities", "3", "--grpc-post-listener", post, "--poet-rpc-listener", poet),
	}
	s.Start()
	s.Reach(harness.QuickFirst)
	for _, a := range attacks {
		t.Run(a.name, func(t *testing.T) { s.attacked(t, a, post, poet) })
	}
}

// attackedNode is the node under attack.
type attackedNode struct {
	*harness.Node
	greeted int // new clients so far
}

// attackLimit is how much longer than attackTime an attack may last while no layer is applied.
const attackLimit = 6 * harness.QuickLayer

// attacked runs an attack for attackTime, and until a layer was applied during it.
func (s *attackedNode) attacked(t *testing.T, a attack, post, poet string) {
	length := attackTime(t)
	before, failed, first := s.memory(t), s.failedLayers(t), s.Status()
	// Attackers would be on other machines, so they have the lowest priority here.
	clients := exec.CommandContext(t.Context(), "nice", "-n", "19", os.Args[0]) //nolint:gosec // itself
	clients.Env = append(os.Environ(), "ATTACK="+strings.Join([]string{
		a.name, (length + attackLimit).String(), s.Public, s.JSON, s.poet(), post, poet,
	}, ","))
	clients.Stderr = os.Stderr
	attacking := harness.Start(t, clients)
	var waits []time.Duration // of new clients
	most := before
	for began := time.Now(); time.Since(began) < length || s.Status().Applied <= first.Applied; {
		s.greeted++
		took, err := s.greet(t, net.IPv4(127, 0, 2+byte(s.greeted>>8), byte(s.greeted)))
		require.NoError(t, err, "a new client")
		waits, most = append(waits, took), max(most, s.memory(t))
		select {
		case <-attacking.Done():
			require.FailNow(t, "no layer was applied during the attack", "the attackers ended: %v", attacking.Wait())
		case <-time.After(200 * time.Millisecond):
		}
	}
	require.NoError(t, attacking.Kill())
	slices.Sort(waits)
	nearlyAll, slowest := waits[len(waits)*9/10], waits[len(waits)-1]
	failed = s.failedLayers(t) - failed
	t.Logf("%v, layers %d to %d: %d failed, memory %+d MB from %d MB, %d new clients wait %v, nine in ten %v",
		length, first.Current, s.Status().Current, failed, (most-before)>>20, before>>20, len(waits),
		slowest.Round(time.Millisecond), nearlyAll.Round(time.Millisecond))
	require.Zero(t, failed, "layers in which hare failed")
	require.Less(t, (most-before)>>20, int64(200), "MB")
	require.Less(t, nearlyAll, time.Second) // the machine may have other work, too
}

// attackFrom runs the attackers' process; TestMain calls it.
func attackFrom(order string) error {
	name, rest, _ := strings.Cut(order, ",")
	at := slices.IndexFunc(attacks, func(a attack) bool { return a.name == name })
	parts := strings.Split(rest, ",")
	if at < 0 || len(parts) != 6 {
		return fmt.Errorf("no attack: %q", order)
	}
	length, err := time.ParseDuration(parts[0])
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), length)
	defer cancel()
	var clients sync.WaitGroup
	for i := range attackers {
		x := newTarget(parts[1], parts[2], parts[3], net.IPv4(127, 0, 1, byte(i+1)))
		x.grpc = [][2]string{
			{parts[1], v1.NodeService_Status_FullMethodName}, {parts[4], v1.PostService_Register_FullMethodName}, {
				parts[5], "/rpc.api.v1.PoetService/Submit",
			},
		}
		clients.Go(func() {
			for ctx.Err() == nil {
				attacks[at].run(ctx, x)
			}
		})
	}
	clients.Wait()
	return nil
}

func newTarget(public, json, poet string, from net.IP) *target {
	return &target{public: public, json: json, poet: poet, dialer: net.Dialer{LocalAddr: &net.TCPAddr{IP: from}}}
}

func (x *target) connect() *grpc.ClientConn {
	conn, err := grpc.NewClient("passthrough:///"+x.public, grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(ctx context.Context, a string) (net.Conn, error) {
			return x.dialer.DialContext(ctx, "tcp", a)
		}),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(1<<30)))
	if err != nil {
		panic(err)
	}
	return conn
}

// poet is the address of the network's PoET.
func (s *attackedNode) poet() string { return s.Args[slices.Index(s.Args, "--poet-listener")+1] }

// greet makes the first call of a new client, and returns its duration.
func (s *attackedNode) greet(t *testing.T, from net.IP) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	began := time.Now()
	conn := newTarget(s.Public, s.JSON, s.poet(), from).connect()
	defer func() { _ = conn.Close() }()
	_, err := v1.NewNodeServiceClient(conn).Status(ctx, &v1.StatusRequest{})
	return time.Since(began), err
}

// memory returns the anonymous memory of the process in bytes.
func (s *attackedNode) memory(t *testing.T) int64 {
	t.Helper()
	raw, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", s.PID()))
	require.NoError(t, err)
	m := regexp.MustCompile(`RssAnon:\s+(\d+) kB`).FindSubmatch(raw)
	require.NotNil(t, m)
	kb, err := strconv.ParseInt(string(m[1]), 10, 64)
	require.NoError(t, err)
	return kb << 10
}

var hareFailed = regexp.MustCompile(`(?m)^smeshery_consensus_hare_layers_total\{.*outcome="failed".*\} (\d+)`)

// failedLayers returns the number of layers in which hare failed.
func (s *attackedNode) failedLayers(t *testing.T) (n int) {
	t.Helper()
	for _, m := range hareFailed.FindAllSubmatch(s.MetricsPage(), -1) {
		count, err := strconv.Atoi(string(m[1]))
		require.NoError(t, err)
		n += count
	}
	return n
}

// watchIDs opens a stream for 260,000 transactions that do not exist.
func watchIDs(ctx context.Context, x *target) {
	conn := x.connect()
	defer func() { _ = conn.Close() }()
	for ids := manyIDs(); len(ids) > 1; ids = ids[:len(ids)/2] { // as many as it is allowed
		stream, err := v1.NewTransactionServiceClient(conn).TransactionsStateStream(ctx,
			&v1.TransactionsStateStreamRequest{TransactionId: ids})
		for err == nil {
			_, err = stream.Recv()
		}
	}
}

var manyIDs = sync.OnceValue(func() []*v1.TransactionId {
	ids := make([]*v1.TransactionId, 260_000)
	for i := range ids {
		ids[i] = &v1.TransactionId{Id: binary.BigEndian.AppendUint32(make([]byte, 28), uint32(i))}
	}
	return ids
})

// layersOverGRPC requests the largest range of layers, many times concurrently.
func layersOverGRPC(ctx context.Context, x *target) {
	conn := x.connect()
	defer func() { _ = conn.Close() }()
	var calls sync.WaitGroup
	for last := range uint32(8) {
		calls.Go(func() {
			for to := uint32(1_000_000); ctx.Err() == nil && to > 0; to /= 10 {
				_, _ = v1.NewMeshServiceClient(conn).LayersQuery(ctx, &v1.LayersQueryRequest{
					EndLayer: &v1.LayerNumber{Number: to - 1 - last},
				})
			}
		})
	}
	calls.Wait()
}

// layersOverJSON sends requests of 60 bytes with responses of megabytes.
func layersOverJSON(ctx context.Context, x *target) {
	client := http.Client{Transport: &http.Transport{DialContext: x.dialer.DialContext}}
	defer client.CloseIdleConnections()
	for last := 1_000_000; last > 0; last /= 10 {
		body := fmt.Sprintf(`{"startLayer":{"number":0},"endLayer":{"number":%d}}`, last-1)
		r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+x.json+"/v1/mesh/layersquery",
			strings.NewReader(body))
		if err != nil {
			return
		}
		if answer, err := client.Do(r); err == nil {
			_, _ = io.Copy(io.Discard, answer.Body)
			_ = answer.Body.Close()
		}
	}
}

// unreadStreams opens as many streams of events as possible, and reads none.
func unreadStreams(ctx context.Context, x *target) {
	conn := x.connect()
	defer func() { _ = conn.Close() }()
	for range 500 {
		_, _ = v1.NewGlobalStateServiceClient(conn).GlobalStateStream(ctx,
			&v1.GlobalStateStreamRequest{GlobalStateDataFlags: 15})
		_, _ = v1.NewMeshServiceClient(conn).MalfeasanceStream(ctx, &v1.MalfeasanceStreamRequest{IncludeProof: true})
	}
	<-ctx.Done()
}

// halfSent opens idle connections, and connections with incomplete requests.
func halfSent(ctx context.Context, x *target) {
	for i := range 100 {
		address, text := x.public, ""
		if i%2 == 0 {
			address, text = x.json, "POST /v1/node/status HTTP/1.1\r\nHost: x\r\nContent-Length: 1000000\r\n\r\n{"
		}
		if conn, err := x.dialer.DialContext(ctx, "tcp", address); err == nil {
			defer func() { _ = conn.Close() }()
			_, _ = io.WriteString(conn, text)
		}
	}
	select {
	case <-ctx.Done():
	case <-time.After(time.Second):
	}
}

// registrations registers random identities without a proof of work.
func registrations(ctx context.Context, x *target) {
	client := http.Client{Transport: &http.Transport{DialContext: x.dialer.DialContext}}
	defer client.CloseIdleConnections()
	for ctx.Err() == nil {
		id := make([]byte, 32)
		_, _ = rand.Read(id)
		body, err := json.Marshal(map[string][]byte{"challenge": id, "pubkey": id, "signature": append(id, id...)})
		if err != nil {
			return
		}
		r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+x.poet+"/v1/submit", bytes.NewReader(body))
		if err != nil {
			return
		}
		if answer, err := client.Do(r); err == nil {
			_, _ = io.Copy(io.Discard, answer.Body)
			_ = answer.Body.Close()
		}
	}
}
