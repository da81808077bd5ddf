package gossip_test

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/p2p"
)

// timed measures how long messages take from their publication by a peer to the result of their
// validation.
type timed struct {
	*p2p.Host
	took chan time.Duration
}

func (n timed) Run(ctx context.Context, h gossip.Handlers) error {
	validate := h.Validate
	h.Validate = func(ctx context.Context, peer string, topic contract.GossipTopic, body []byte) validation.Result {
		r := validate(ctx, peer, topic, body)
		if r.Action == validation.Accept {
			n.took <- time.Duration(time.Now().UnixNano() - int64(binary.BigEndian.Uint64(body)))
		}
		return r
	}
	return n.Host.Run(ctx, h)
}

// BenchmarkValidate sends 1,000 messages a second through one replica: from a peer over libp2p and
// NATS to their owners, and back. The CPU time includes all of them.
func BenchmarkValidate(b *testing.B) {
	const perSecond, size = 1000, 1024
	connect := connections(b)
	owners := map[string]*bus.Conn{
		contract.StateService:     connect(contract.StateService),
		contract.ConsensusService: connect(contract.ConsensusService),
	}
	topics := []contract.GossipTopic{
		contract.TopicTransaction, contract.TopicProposal, contract.TopicHare3, contract.TopicCertify,
	}
	for _, topic := range topics {
		_, err := bus.Serve(b.Context(), owners[topic.Owner()], contract.GossipIn(topic), bus.Queue{
			Length: 1024, Workers: 4,
		},
			func(context.Context, contract.PeerMessage) (validation.Result, error) {
				return validation.Result{Action: validation.Accept}, nil
			})
		require.NoError(b, err)
	}
	node := timed{localHost(b), make(chan time.Duration, 1<<16)}
	peer := localHost(b, node.Addrs()...)
	run(b, gossip.Config{}, gossip.Deps{Bus: connect(contract.GossipService), Network: node})
	run(b, gossip.Config{}, gossip.Deps{Bus: connections(b)(contract.GossipService), Network: peer})
	body := make([]byte, size)
	publish := func(i int) error {
		binary.BigEndian.PutUint64(body, uint64(time.Now().UnixNano()))
		return peer.Publish(topics[i%len(topics)], slices.Clone(body))
	}
	for i := range topics {
		require.Eventually(b, func() bool { return publish(i) == nil }, patience, tick)
		<-node.took
	}

	before, next := cpuTime(b), time.Now()
	all := make([]time.Duration, 0, b.N)
	b.ResetTimer()
	for i := range b.N {
		next = next.Add(time.Second / perSecond)
		<-time.After(time.Until(next)) // a ticker would leave out what is late
		require.NoError(b, publish(i))
	}
	for range b.N {
		all = append(all, <-node.took)
	}
	b.StopTimer()
	slices.Sort(all)
	b.ReportMetric(all[b.N*99/100].Seconds()*1000, "p99-ms")
	b.ReportMetric(float64((cpuTime(b)-before).Microseconds())/float64(b.N), "cpu-µs/op")
}

// BenchmarkFetch gets ATXs from the database of one peer, over libp2p, to their owner, which accepts
// them. The CPU time includes the peer, without its Postgres.
func BenchmarkFetch(b *testing.B) {
	const size, call = 2000, 5000 // bytes of an ATX, ATXs of a request to the service
	url := storetest.URL(b, seedtest.Schemas()...)
	_, err := storetest.Open(b, url, "activation").Exec(b.Context(),
		`WITH blobs AS (INSERT INTO atx_blobs SELECT i, $3 FROM generate_series(0, $1 - 1) i)
		INSERT INTO atxs (seq, id, publish_epoch, node_id, coinbase, weight,
		base_height, tick_count, sequence, vrf_nonce, effective_units, received, validity, version)
		SELECT i, sha256(i::text::bytea), 1, sha256(i::text::bytea), $2, 0, 0, 0, 0, 0, 0, 0, 0, 1
		FROM generate_series(0, $1 - 1) i`,
		b.N, make([]byte, 24), make([]byte, size))
	require.NoError(b, err)
	full := localHost(b)
	run(b, gossip.Config{}, gossip.Deps{
		Bus: connections(b)(contract.GossipService), Network: full, DB: seedtest.Reader(b, url),
	})
	connect, fresh := connections(b), localHost(b, full.Addrs()...)
	_, err = bus.Serve(b.Context(), connect(contract.ActivationService), contract.SyncIn(wire.HintATX),
		bus.Queue{Length: 4096},
		func(context.Context, contract.FetchedObject) (validation.Result, error) {
			return validation.Result{Action: validation.Accept}, nil
		})
	require.NoError(b, err)
	run(b, gossip.Config{}, gossip.Deps{Bus: connect(contract.GossipService), Network: fresh})
	require.Eventually(b, func() bool { return len(fresh.Peers()) == 1 }, patience, tick)
	caller, hashes := connect(contract.ConsensusService), make([]wire.Hash32, b.N)
	for i := range hashes {
		hashes[i] = sha256.Sum256([]byte(strconv.Itoa(i)))
	}
	before := cpuTime(b)
	b.ResetTimer()
	for part := range slices.Chunk(hashes, call) {
		reply, err := bus.Request(b.Context(), caller, contract.Fetch(wire.HintATX),
			contract.FetchRequest{Hashes: part})
		require.NoError(b, err)
		require.NotContains(b, reply.Outcomes, contract.FetchFailed)
	}
	b.StopTimer()
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "atx/s")
	b.ReportMetric(float64((cpuTime(b)-before).Microseconds())/float64(b.N), "cpu-µs/op")
}

func cpuTime(b *testing.B) time.Duration {
	var u syscall.Rusage
	require.NoError(b, syscall.Getrusage(syscall.RUSAGE_SELF, &u))
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
