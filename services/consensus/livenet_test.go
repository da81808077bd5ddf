package consensus_test

import (
	"context"
	"crypto/ed25519"
	"encoding/binary"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/clock/clocktest"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus"
)

// liveNet is a network of one node: a live consensus, with replacements of the other
// services that sign, execute and collect its gossip.
type liveNet struct {
	*world
	clock *clocktest.Manual
	prune settings.Pruning
	// leases is the time of the database and of leases. It does not follow clock: a leader that is late with a renewal
	// skips its layer, and the test would never start another.
	leases *clocktest.Manual
	ctx    context.Context //nolint:containedctx // of the test

	unsynced atomic.Bool
	// linked counts the transactions of proposals that state was asked for.
	linked atomic.Int64

	mu      sync.Mutex
	seeds   map[wire.NodeID][32]byte
	signed  map[string][]byte // the guard: slot to body
	refused int
	// published counts gossip by topic.
	published map[contract.GossipTopic]int
	layers    map[wire.LayerID]wire.BlockID
	bodies    map[contract.GossipTopic][][]byte
	// silent is the last epoch whose beacon protocol was interrupted, and before what
	// was published by then.
	silent wire.EpochID
	before map[contract.GossipTopic]int
}

func newLiveNet(t testing.TB, params network.Params, identities int) *liveNet {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	n := &liveNet{
		world: newWorld(t, params), ctx: ctx,
		seeds: make(map[wire.NodeID][32]byte), signed: make(map[string][]byte),
		published: make(map[contract.GossipTopic]int),
		layers:    make(map[wire.LayerID]wire.BlockID),
		bodies:    make(map[contract.GossipTopic][][]byte),
	}
	n.clock = clocktest.At(n.start(n.genesis).Add(params.LayerDuration / 2))
	n.leases = storetest.Clock(t, n.url)
	for i := range identities {
		var seed [32]byte
		binary.BigEndian.PutUint32(seed[:], uint32(i+1))
		id := wire.NodeID(ed25519.NewKeyFromSeed(seed[:]).Public().(ed25519.PublicKey))
		n.seeds[id] = seed
		n.exec("INSERT INTO activation.lease VALUES ($1, 'main/1')",
			"identity/"+id.String())
	}
	var loops sync.WaitGroup
	t.Cleanup(func() { cancel(); loops.Wait() })
	n.activation()
	n.state()
	_, err := bus.Serve(ctx, n.gossip, contract.GossipStatus(), bus.Queue{Length: 64},
		func(context.Context, contract.None) (contract.GossipReply, error) {
			return contract.GossipReply{Synced: !n.unsynced.Load()}, nil
		})
	require.NoError(t, err)
	for _, topic := range contract.GossipTopics() {
		n.collect(topic)
	}
	return n
}

func (n *liveNet) start(layer wire.LayerID) time.Time {
	return n.params.Genesis.Time.Add(time.Duration(layer) * n.params.LayerDuration)
}

// activate gives all identities an ATX for an epoch, early enough.
func (n *liveNet) activate(target wire.EpochID) {
	for id := range n.seeds {
		a := activation.ATX{
			PublishEpoch: target - 1, Node: id, Weight: 100, Ticks: 10, VRFNonce: 3,
			Received: n.start(n.params.FirstLayer(target - 1)).Add(time.Second).UnixNano(),
		}
		sum := wire.Sum(id[:], []byte{byte(target)})
		a.ID = wire.ATXID(sum)
		n.addATX(a)
	}
}

// slotOf is the guard's slot of a request.
func (n *liveNet) slotOf(i *contract.SignItem) string {
	key := fmt.Sprintf("%s %d ", i.NodeID, i.Domain)
	var ballot wire.BallotMetadata
	var first wire.FirstVotingMessageBody
	var follow wire.FollowingVotingMessageBody
	var certify wire.CertifyContent
	var hare wire.HareMetadata
	switch signing.Domain(i.Domain) {
	case signing.Ballot, signing.Proposal:
		require.NoError(n.t, codec.Decode(i.Body, &ballot))
		return fmt.Sprint(key, ballot.Layer)
	case signing.BeaconFirst:
		require.NoError(n.t, codec.Decode(i.Body, &first))
		return fmt.Sprint(key, first.EpochID)
	case signing.BeaconFollowup:
		require.NoError(n.t, codec.Decode(i.Body, &follow))
		return fmt.Sprint(key, follow.EpochID, follow.RoundID)
	}
	if codec.Decode(i.Body, &certify) == nil {
		return fmt.Sprint(key, "certify ", certify.LayerID)
	}
	require.NoError(n.t, codec.Decode(i.Body, &hare))
	return fmt.Sprint(key, hare.Layer, hare.Round)
}

// activation signs and proves as the identities' holder.
func (n *liveNet) activation() {
	conn, q := n.connect(contract.ActivationService), bus.Queue{Length: 64}
	genesis := n.params.Genesis.ID()
	_, err := bus.Serve(n.ctx, conn, contract.Sign("main"), q,
		func(_ context.Context, r contract.SignRequest) (contract.SignReply, error) {
			n.mu.Lock()
			defer n.mu.Unlock()
			var reply contract.SignReply
			for i := range r.Items {
				item := &r.Items[i]
				slot, seed := n.slotOf(item), n.seeds[item.NodeID]
				if body, taken := n.signed[slot]; taken && string(body) != string(item.Body) {
					n.refused++
					reply.Results = append(reply.Results, contract.SignResult{
						Outcome: contract.SignRefused, Reason: "conflict",
					})
					continue
				}
				n.signed[slot] = item.Body
				message := append(append(genesis[:], item.Domain), item.Body...)
				sig := ed25519.Sign(ed25519.NewKeyFromSeed(seed[:]), message)
				reply.Results = append(reply.Results, contract.SignResult{
					Outcome: contract.Signed, Signature: wire.EdSignature(sig),
				})
			}
			return reply, nil
		})
	require.NoError(n.t, err)
	_, err = bus.Serve(n.ctx, conn, contract.ProveVRF("main"), q,
		func(_ context.Context, r contract.VRFRequest) (contract.VRFReply, error) {
			var reply contract.VRFReply
			for i := range r.Items {
				reply.Results = append(reply.Results, contract.VRFResult{
					Outcome: contract.Signed, Proof: vrf.Prove(n.seeds[r.Items[i].NodeID], r.Items[i].Message),
				})
			}
			return reply, nil
		})
	require.NoError(n.t, err)
}

// state stores blocks and layers; there are no transactions.
func (n *liveNet) state() {
	conn, q := n.connect(contract.StateService), bus.Queue{Length: 64}
	serve := func(_ *bus.Subscription, err error) { require.NoError(n.t, err) }
	serve(bus.Serve(n.ctx, conn, contract.StoreBlock(), q,
		func(ctx context.Context, b wire.Block) (validation.Result, error) {
			n.storeBlock(ctx, codec.MustEncode(&b))
			return validation.Result{Action: validation.Accept}, nil
		}))
	serve(bus.Serve(n.ctx, conn, contract.ExecuteOptimistic(), q,
		func(ctx context.Context, r contract.OptimisticRequest) (contract.OptimisticReply, error) {
			b := wire.Block{InnerBlock: r.Block}
			id, body := b.ID(), codec.MustEncode(&b)
			n.storeBlock(ctx, body)
			_, err := n.rows.Exec(ctx, "INSERT INTO state.layers VALUES ($1, $2, NULL) ON CONFLICT DO NOTHING",
				int64(b.LayerIndex), id[:])
			return contract.OptimisticReply{ID: id, Body: body}, err
		}))
	serve(bus.Serve(n.ctx, conn, contract.LinkProposal(), q,
		func(_ context.Context, r contract.ProposedTransactions) (contract.SelectReply, error) {
			n.linked.Add(int64(len(r.Transactions)))
			return contract.SelectReply{}, nil
		}))
	serve(bus.Serve(n.ctx, conn, contract.Select(), q,
		func(context.Context, contract.SelectRequest) (contract.SelectReply, error) {
			return contract.SelectReply{}, nil
		}))
}

func (n *liveNet) storeBlock(ctx context.Context, body []byte) {
	var b wire.Block
	require.NoError(n.t, codec.Decode(body, &b))
	id := b.ID()
	_, err := n.rows.Exec(ctx, "INSERT INTO state.blocks SELECT coalesce(max(seq), 0) + 1, $1, $2, $3, "+
		"$4 FROM state.blocks ON CONFLICT (id) DO NOTHING",
		id[:], int64(b.LayerIndex), int64(b.TickHeight), body)
	require.NoError(n.t, err)
}

// collect stores what is published.
func (n *liveNet) collect(topic contract.GossipTopic) {
	natstest.OnPublish(n.t, n.gossip, topic, func(message []byte) {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.published[topic]++
		n.bodies[topic] = append(n.bodies[topic], message)
	})
}

func (n *liveNet) count(topic contract.GossipTopic) int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.published[topic]
}

// silence expects no more messages of an epoch's beacon protocol, since the process that
// ran it has ended.
func (n *liveNet) silence(epoch wire.EpochID) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.silent, n.before = epoch, maps.Clone(n.published)
}

// newProcess returns a live service that does not run yet.
func (n *liveNet) newProcess(name string) *process {
	n.t.Helper()
	db, conn := storetest.Open(n.t, n.url, "consensus"), n.connect(contract.ConsensusService)
	log := slog.New(slog.DiscardHandler)
	if os.Getenv("SMESHERY_TEST_LOG") != "" {
		log = slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelDebug})).
			With("process", name)
	}
	n.registry = prometheus.NewRegistry()
	s, err := consensus.New(consensus.Config{
		Network: n.params, Live: true, Standalone: true, FollowEvery: time.Hour, Pruning: n.prune,
		Process: lease.Process{Replica: name, LeaseClock: n.leases},
	}, consensus.Deps{
		DB: db, Bus: conn, Log: log, Registry: n.registry, Now: n.clock.Now, Timer: n.clock.Timer,
	})
	require.NoError(n.t, err)
	return &process{Service: s, db: db, conn: conn, ended: make(chan error, 1)}
}

// process is a service that runs.
type process struct {
	*consensus.Service
	db    *store.DB
	conn  *bus.Conn
	stop  context.CancelFunc
	ended chan error
}

// crash closes the connections of the leader before it stops, and lets its lease expire.
func (n *liveNet) crash(p *process) {
	p.conn.Close()
	p.db.Close()
	p.stop()
	<-p.ended
	n.leases.Elapse(lease.DefaultTTL)
}

func (n *liveNet) run(name string) *process {
	n.t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	p := n.newProcess(name)
	p.stop = cancel
	var group sync.WaitGroup
	group.Go(func() { p.ended <- p.Run(ctx) })
	n.t.Cleanup(func() { cancel(); group.Wait() })
	return p
}

func (n *liveNet) end(p *process) {
	n.t.Helper()
	p.stop()
	require.NoError(n.t, <-p.ended)
}

// handOver ends the leader, and gives a standby less time than the lease would need to expire.
func (n *liveNet) handOver(leader *process) {
	n.t.Helper()
	n.end(leader)
	n.leases.Elapse(lease.DefaultTTL / 2)
}

// await waits for a condition that the running services fulfil.
func (n *liveNet) await(what string, f func() bool) {
	n.t.Helper()
	require.Eventually(n.t, f, 30*time.Second, time.Millisecond, "%s at %s", what,
		n.clock.Now().Sub(n.params.Genesis.Time))
}

// query reports whether a query returns a row.
func (n *liveNet) query(sql string, args ...any) bool {
	rows, err := n.rows.Query(context.Background(), sql, args...)
	require.NoError(n.t, err)
	defer rows.Close()
	return rows.Next()
}
