package gossip_test

import (
	"context"
	"crypto/rand"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/gossiptest"
)

// newcomer has the services of a node without data. They accept everything.
type newcomer struct {
	mu        sync.Mutex
	objects   map[wire.Hint]map[wire.Hash32][]byte
	current   wire.LayerID
	processed wire.LayerID
	certified []wire.LayerID
}

func (n *newcomer) serve(t *testing.T, connect func(service string) *bus.Conn) {
	queue, services := bus.Queue{Length: 1024}, make(map[string]*bus.Conn)
	for _, hint := range contract.Hints() {
		n.objects[hint] = make(map[wire.Hash32][]byte)
		endpoint := contract.SyncIn(hint)
		if services[endpoint.Owner()] == nil {
			services[endpoint.Owner()] = connect(endpoint.Owner())
		}
		_, err := bus.Serve(t.Context(), services[endpoint.Owner()], endpoint, queue,
			func(_ context.Context, o contract.FetchedObject) (validation.Result, error) {
				n.mu.Lock()
				defer n.mu.Unlock()
				n.objects[hint][o.Hash] = o.Body
				return validation.Result{Action: validation.Accept}, nil
			})
		require.NoError(t, err)
	}
	consensus := services[contract.ConsensusService]
	_, e1 := bus.Serve(t.Context(), consensus, contract.ConsensusStatus(), queue,
		func(context.Context, contract.None) (contract.ConsensusReply, error) {
			n.mu.Lock()
			defer n.mu.Unlock()
			return contract.ConsensusReply{Current: n.current, Processed: n.processed}, nil
		})
	_, e2 := bus.Serve(t.Context(), consensus, contract.ImportLayer(), queue,
		func(_ context.Context, d contract.LayerData) (validation.Result, error) {
			n.mu.Lock()
			defer n.mu.Unlock()
			n.certified = append(n.certified, d.Layer)
			return validation.Result{Action: validation.Accept}, nil
		})
	_, e3 := bus.Serve(t.Context(), consensus, contract.ProcessLayer(), queue,
		func(_ context.Context, r contract.ProcessRequest) (contract.ProcessReply, error) {
			n.mu.Lock()
			defer n.mu.Unlock()
			n.processed = r.Layer
			return contract.ProcessReply{}, nil
		})
	require.NoError(t, errors.Join(e1, e2, e3))
}

// A new node gets the history of a recorded network from a peer, and then takes part.
func TestSync_NewNode(t *testing.T) {
	hub, params := new(gossiptest.Hub), network.Fastnet()
	id, own := peer.IDFromKey([32]byte{1}).String(), peer.IDFromKey([32]byte{2}).String()
	connection := hub.Join(own)
	s := serveTo(t, id, hub.Join(id), connection)
	n := &newcomer{objects: make(map[wire.Hint]map[wire.Hash32][]byte), processed: params.EffectiveGenesis()}
	for layer := range s.ballots {
		n.current = max(n.current, layer+1)
	}
	params.Genesis.Time = time.Now().Add(-time.Duration(n.current) * params.LayerDuration)
	connect := connections(t)
	n.serve(t, connect)
	run(t, gossip.Config{Sync: &gossip.SyncConfig{
		Network: params,
		Syncer: settings.Syncer{
			DisableMeshAgreement: true, Interval: tick, Threshold: 3, GossipDuration: tick, EpochEndFraction: 0.5,
		},
		ATXSync:         settings.ATXSync{ATXInterval: time.Hour, ATXAttempts: 2, ATXBatch: 10, ATXPeers: 1},
		MalfeasanceSync: settings.MalfeasanceSync{MalfeasancePeers: 1, MalfeasanceInterval: time.Hour},
	}}, gossip.Deps{
		Bus: connect(contract.GossipService), Network: connection,
		DB: storetest.Open(t, storetest.URL(t, append(seedtest.Schemas(), gossip.Schema())...), "gossip"),
	})
	api := connect(contract.APIService)
	require.Eventually(t, func() bool {
		status, err := bus.Request(t.Context(), api, contract.GossipStatus(), contract.None{})
		n.mu.Lock()
		defer n.mu.Unlock()
		return err == nil && status.Synced &&
			len(n.objects[wire.HintMalfeasance]) == len(s.objects[wire.HintMalfeasance])
	}, patience, 10*tick)

	n.mu.Lock()
	defer n.mu.Unlock()
	for publish := wire.EpochID(1); publish < params.Epoch(n.current); publish++ {
		for _, atx := range s.epochs[publish] {
			hash := wire.Hash32(atx)
			require.Equal(t, s.objects[wire.HintATX][hash], n.objects[wire.HintATX][hash], "ATX %s of epoch %s",
				atx, publish)
		}
	}
	require.Equal(t, s.objects[wire.HintBallot], n.objects[wire.HintBallot])
	require.Equal(t, s.objects[wire.HintMalfeasance], n.objects[wire.HintMalfeasance])
	require.Equal(t, n.current-1, n.processed)
	for _, layer := range n.certified {
		require.Contains(t, s.certificates, layer)
		block := wire.Pad32(wire.BlockID(s.certificates[layer].Block))
		require.Equal(t, s.objects[wire.HintBlock][block], n.objects[wire.HintBlock][block])
	}
	require.NotEmpty(t, n.certified)
}

func TestValidate_IgnoresTransactionsUntilTheNodeListens(t *testing.T) {
	connect, hub := connections(t), new(gossiptest.Hub)
	node := &spy{Node: hub.Join("node"), results: make(chan validation.Result, 1)}
	sender := hub.Join("peer")
	run(t, gossip.Config{Sync: &gossip.SyncConfig{
		Network: network.Fastnet(),
		Syncer:  settings.Syncer{Interval: time.Hour},
	}}, gossip.Deps{
		Bus: connect(contract.GossipService), Network: node, DB: storetest.DB(t, gossip.Schema()),
	})
	api := connect(contract.APIService)
	require.Eventually(t, func() bool {
		_, err := bus.Request(t.Context(), api, contract.GossipStatus(), contract.None{}) // only a leader replies
		return err == nil && len(sender.Peers()) == 1
	}, patience, tick)
	require.NoError(t, sender.Publish(contract.TopicTransaction, []byte("x")))
	require.Equal(t, "not_listening", (<-node.results).Rule)
}

func TestValidate_AStandbyIgnoresTransactionsWhileConsensusIsBehind(t *testing.T) {
	connect, hub := connections(t), new(gossiptest.Hub)
	url := storetest.URL(t, append(seedtest.Schemas(), gossip.Schema())...)
	queue := bus.Queue{Length: 9}
	var processed atomic.Uint32
	_, err := bus.Serve(t.Context(), connect(contract.ConsensusService), contract.ConsensusStatus(), queue,
		func(context.Context, contract.None) (contract.ConsensusReply, error) {
			return contract.ConsensusReply{Current: 100, Processed: wire.LayerID(processed.Load())}, nil
		})
	require.NoError(t, err)
	_, err = bus.Serve(t.Context(), connect(contract.StateService), contract.GossipIn(contract.TopicTransaction), queue,
		func(context.Context, contract.PeerMessage) (validation.Result, error) {
			return validation.Result{Action: validation.Accept}, nil
		})
	require.NoError(t, err)
	sender, api := hub.Join("peer"), connect(contract.APIService)
	leader := hub.Join("leader")
	new(listener).run(t, sender) // a leader without peers would resign
	require.Eventually(t, func() bool { return len(leader.Peers()) == 1 }, patience, tick)
	start := func(name string, node gossip.Network) {
		cfg := gossip.SyncConfig{
			Network: network.Fastnet(),
			Syncer:  settings.Syncer{Interval: 50 * time.Millisecond, Threshold: 3},
		}
		run(t, gossip.Config{
			Sync:    &cfg,
			Process: lease.Process{Replica: name},
		}, gossip.Deps{
			Bus: connect(contract.GossipService), Network: node, DB: storetest.Open(t, url, "gossip"),
		})
	}
	start("leader", leader)
	require.Eventually(t, func() bool {
		_, err := bus.Request(t.Context(), api, contract.GossipStatus(), contract.None{})
		return err == nil
	}, patience, tick)
	standby := &spy{Node: hub.Join("standby"), results: make(chan validation.Result, 1)}
	start("standby", standby)
	require.Eventually(t, func() bool { return len(sender.Peers()) == 2 }, patience, tick)

	await := func(layer uint32, want validation.Action) {
		processed.Store(layer)
		require.Eventually(t, func() bool {
			err := sender.Publish(contract.TopicTransaction, []byte(rand.Text()))
			return err == nil && (<-standby.results).Action == want
		}, patience, tick)
	}
	await(99, validation.Accept)
	await(50, validation.Ignore)
	await(99, validation.Accept)
}

func TestReplicas_DoNotCountEachOtherAndRelayForEachOther(t *testing.T) {
	connect, hub := connections(t), new(gossiptest.Hub)
	url := storetest.URL(t, append(seedtest.Schemas(), gossip.Schema())...)
	_, err := bus.Serve(t.Context(), connect(contract.ActivationService), contract.GossipIn(contract.TopicATX),
		bus.Queue{Length: 9}, func(context.Context, contract.PeerMessage) (validation.Result, error) {
			return validation.Result{Action: validation.Ignore, Rule: "known"}, nil
		})
	require.NoError(t, err)
	first := hub.Join("first")
	second := &spy{Node: hub.Join("second"), results: make(chan validation.Result, 1)}
	untrusted := hub.Join("stranger")
	new(listener).run(t, untrusted)
	for name, node := range map[string]gossip.Network{"first": first, "second": second} {
		run(t, gossip.Config{
			Sync:    &gossip.SyncConfig{Network: network.Fastnet(), Syncer: settings.Syncer{Interval: time.Hour}},
			Process: lease.Process{Replica: name},
		}, gossip.Deps{Bus: connect(contract.GossipService), Network: node, DB: storetest.Open(t, url, "gossip")})
	}
	require.Eventually(t, func() bool {
		return len(untrusted.Peers()) == 2 && len(first.Peers()) == 1 && len(second.Peers()) == 1
	}, patience, tick)

	require.NoError(t, first.Publish(contract.TopicATX, []byte("local")))
	require.Equal(t, validation.Accept, (<-second.results).Action)
	require.NoError(t, untrusted.Publish(contract.TopicATX, []byte("known")))
	require.Equal(t, validation.Ignore, (<-second.results).Action)
}
