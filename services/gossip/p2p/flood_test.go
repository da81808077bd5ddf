package p2p

import (
	"bytes"
	"context"
	"encoding/binary"
	"flag"
	"fmt"
	"io"
	"net"
	"runtime/debug"
	runtimemetrics "runtime/metrics"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	pb "github.com/libp2p/go-libp2p-pubsub/pb"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/services/gossip"
)

// attack is what one peer does for as long as ctx lasts, each time that it is connected.
type attack struct {
	name string
	// run attacks once, with a new connection if the last one was closed.
	run func(ctx context.Context, attacker, victim *Host) error
	// dropped: the victim closes the connection, in the end.
	dropped bool
}

const (
	gossipProtocol = protocol.ID("/meshsub/1.1.0")
	honestRate     = 200 // messages a second
	// maxGrowth includes the attacker's own memory.
	maxGrowth = 128 << 20
)

var honestMessages = flag.Int("flood-messages", 300, "`number` of honest messages that are sent during each attack")

// turn leaves CPU time to the victim, which the attacker's machine would not use.
var turn = time.Tick(time.Millisecond)

func open(ctx context.Context, attacker, victim *Host, id protocol.ID) (network.Stream, error) {
	return attacker.libp2p.NewStream(network.WithNoDial(ctx, "test"), victim.libp2p.ID(), id)
}

// send writes RPCs of gossip until the stream is closed.
func send(next func(n int) []byte) func(ctx context.Context, attacker, victim *Host) error {
	return func(ctx context.Context, attacker, victim *Host) error {
		s, err := open(ctx, attacker, victim, gossipProtocol)
		if err != nil {
			return err
		}
		defer context.AfterFunc(ctx, func() { _ = s.Reset() })()
		for n := 0; err == nil; n++ {
			<-turn
			_, err = s.Write(next(n))
		}
		return err
	}
}

// repeat sends one RPC again and again. It allocates nothing, because the victim has the same heap.
func repeat(rpc []byte) func(ctx context.Context, attacker, victim *Host) error {
	raw := framed(rpc)
	return send(func(int) []byte { return raw })
}

func framed(rpc []byte) []byte { return append(binary.AppendUvarint(nil, uint64(len(rpc))), rpc...) }

func publish(topic string, body []byte) []byte {
	rpc := pb.RPC{Publish: []*pb.Message{{Topic: &topic, Data: body}}}
	raw, err := proto.Marshal(&rpc)
	if err != nil {
		panic(err)
	}
	return raw
}

// fields returns an RPC that repeats an element until it has 2 MiB.
func fields(number protowire.Number, element []byte) []byte {
	one := protowire.AppendBytes(protowire.AppendTag(nil, number, protowire.BytesType), element)
	return slices.Repeat(one, (2<<20-64)/len(one))
}

func attacks() []attack {
	large, tiny := publish(peer.TopicATX, make([]byte, 1<<20)), publish(peer.TopicATX, make([]byte, 64))
	burst := framed(slices.Repeat(tiny, 5*maxPart))
	return []attack{
		{
			"garbage", send(func(n int) []byte {
				return framed(publish(peer.TopicATX, fmt.Append([]byte("garbage"), n)))
			}), true,
		},
		{"duplicates", repeat(large), true},
		{"small duplicates", repeat(slices.Repeat(tiny, 20_000)), true},
		{"empty messages", repeat(fields(2, nil)), true},
		{"empty grafts", repeat(fields(3, []byte{3<<3 | 2, 0})), true},
		{"oversized", repeat(make([]byte, 3<<20)), true},
		{"a stream for each RPC", func(ctx context.Context, attacker, victim *Host) error {
			s, err := open(ctx, attacker, victim, gossipProtocol)
			if err == nil {
				_, err = s.Write(burst)
				_ = s.Close()
			}
			return err
		}, true},
		{"half-open streams", func(ctx context.Context, attacker, victim *Host) error {
			for ctx.Err() == nil {
				<-turn
				c := attacker.libp2p.Network().ConnsToPeer(victim.libp2p.ID())
				if len(c) == 0 {
					return io.EOF
				}
				if _, err := c[0].NewStream(ctx); err != nil {
					return err
				}
			}
			return ctx.Err()
		}, true},
		{"half-open connections", func(ctx context.Context, _, victim *Host) error {
			var d net.Dialer
			for ctx.Err() == nil {
				<-turn
				c, err := d.DialContext(ctx, "tcp", tcpAddress(victim))
				if err != nil {
					return err
				}
				context.AfterFunc(ctx, func() { _ = c.Close() })
			}
			return ctx.Err()
		}, false},
		{"requests", func(ctx context.Context, attacker, victim *Host) error {
			for ctx.Err() == nil {
				<-turn
				s, err := open(ctx, attacker, victim, "a/1")
				if err != nil {
					return err
				}
				_, _ = s.Write([]byte{1, 1}) // the response is not read
			}
			return ctx.Err()
		}, true},
	}
}

func tcpAddress(h *Host) string {
	a := h.libp2p.Network().ListenAddresses()[0]
	ip, _ := a.ValueForProtocol(4)
	port, _ := a.ValueForProtocol(6)
	return net.JoinHostPort(ip, port)
}

// flooded is a host with an honest peer and, at times, an attacker.
type flooded struct {
	victim, honest *Host
	delays         chan time.Duration
	// stopped is the time of the victim's limits while their clock stands still.
	stopped atomic.Pointer[time.Time]
}

func (f *flooded) now() time.Time {
	if at := f.stopped.Load(); at != nil {
		return *at
	}
	return time.Now()
}

func newFlooded(t testing.TB) *flooded {
	f := &flooded{delays: make(chan time.Duration, *honestMessages)}
	large := make([]byte, 1<<20)
	c := localConfig(t)
	c.Requests.Servers = map[string]peer.Rate{"a/1": {Queue: 64, Requests: 1000, Interval: time.Second}}
	f.victim = listen(t, c)
	f.victim.gate.floods.now = f.now
	run(t, f.victim, gossip.Handlers{Validate: f.validate, Serve: map[string]gossip.ServeFunc{
		"a/1": func(_ context.Context, _ string, _ []byte, response io.Writer) error {
			_, err := response.Write(large)
			return err
		},
	}})
	f.honest = listen(t, localConfig(t, f.victim.Addrs()...))
	run(t, f.honest, gossip.Handlers{})
	requirePeers(t, f.victim, 1)
	requirePeers(t, f.honest, 1)
	return f
}

// validate accepts the messages of the honest peer, which are the time at which they were sent.
func (f *flooded) validate(_ context.Context, _ string, _ contract.GossipTopic, body []byte) validation.Result {
	switch {
	case bytes.HasPrefix(body, []byte("garbage")):
		return validation.Result{Action: validation.Reject, Rule: "garbage"}
	case len(body) != 8:
		return validation.Result{Action: validation.Accept}
	}
	f.delays <- time.Duration(time.Now().UnixNano() - int64(binary.BigEndian.Uint64(body)))
	return validation.Result{Action: validation.Accept}
}

// measure returns the 99th percentile of the time that honest messages take, and the most memory
// that was in use meanwhile.
func (f *flooded) measure(t testing.TB) (p99 time.Duration, memory uint64) {
	ticker := time.NewTicker(time.Second / honestRate)
	defer ticker.Stop()
	var all []time.Duration
	for i := range *honestMessages {
		<-ticker.C
		require.NoError(t, f.honest.Publish(contract.TopicProposal,
			binary.BigEndian.AppendUint64(nil, uint64(time.Now().UnixNano()))))
		if i%20 == 0 {
			used := []runtimemetrics.Sample{ // unlike ReadMemStats, these do not stop the victim
				{Name: "/memory/classes/heap/objects:bytes"}, {Name: "/memory/classes/heap/unused:bytes"}, {
					Name: "/memory/classes/heap/stacks:bytes",
				},
			}
			runtimemetrics.Read(used)
			memory = max(memory, used[0].Value.Uint64()+used[1].Value.Uint64()+used[2].Value.Uint64())
		}
	}
	for range *honestMessages {
		select {
		case d := <-f.delays:
			all = append(all, d)
		case <-time.After(patience):
			require.Fail(t, "honest messages are lost", "%d of %d arrived", len(all), *honestMessages)
		}
	}
	slices.Sort(all)
	return all[len(all)*99/100], memory
}

// start attacks until stop is called. drops is how often the victim closed the connection.
func (a *attack) start(t testing.TB, victim *Host) (drops *atomic.Int64, stop func()) {
	attacker := listen(t, localConfig(t))
	info, err := addrInfos(victim.Addrs())
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	drops = new(atomic.Int64)
	attacker.libp2p.Network().Notify(&network.NotifyBundle{
		DisconnectedF: func(network.Network, network.Conn) { drops.Add(1) },
	})
	go func() {
		defer close(ended)
		for ; ctx.Err() == nil; <-turn {
			attacker.libp2p.Network().(*swarm.Swarm).Backoff().Clear(info[0].ID)
			if attacker.libp2p.Connect(ctx, info[0]) == nil {
				_ = a.run(ctx, attacker, victim)
			}
		}
	}()
	return drops, func() {
		cancel()
		<-ended
		_ = attacker.Close()
	}
}

// during measures during an attack, and checks whether the attacker is dropped.
func (f *flooded) during(t testing.TB, a *attack) (p99 time.Duration, memory uint64) {
	drops, stop := a.start(t, f.victim)
	defer stop()
	p99, memory = f.measure(t)
	t.Logf("%-22s p99 %8s, memory %4d MiB, dropped %d times", a.name, p99.Round(time.Microsecond), memory>>20,
		drops.Load())
	if a.dropped {
		// On a slow machine the attacker stays below the rates. In no time, it exceeds any.
		f.stopped.Store(new(time.Now()))
		defer f.stopped.Store(nil)
		require.Eventually(t, func() bool { return drops.Load() > 0 }, patience, tick)
	} else {
		require.Zero(t, drops.Load())
	}
	return p99, memory
}

// Whatever one peer sends, no message of others is lost, and the memory that it takes is limited.
func TestFlood(t *testing.T) {
	needs.Time(t)
	defer debug.SetGCPercent(debug.SetGCPercent(100)) // garbage counts too, so GOGC must not matter
	f := newFlooded(t)
	_, before := f.measure(t)
	for _, a := range attacks() {
		t.Run(a.name, func(t *testing.T) {
			_, memory := f.during(t, &a)
			require.Less(t, memory, before+maxGrowth)
		})
	}
}

// BenchmarkFlood reports the delay of honest messages during each attack, also as a multiple of that without one.
func BenchmarkFlood(b *testing.B) {
	f := newFlooded(b)
	quiet, _ := f.measure(b)
	for _, a := range attacks() {
		b.Run(a.name, func(b *testing.B) {
			var worst time.Duration
			for b.Loop() {
				p99, _ := f.during(b, &a)
				worst = max(worst, p99)
			}
			b.ReportMetric(worst.Seconds()*1000, "p99-ms")
			b.ReportMetric(float64(worst)/float64(quiet), "p99/quiet")
		})
	}
}
