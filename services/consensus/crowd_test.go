package consensus_test

import (
	"context"
	"crypto/ed25519"
	"encoding/binary"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// crowd adds identities of other nodes, and returns their proposals for the layer of
// a local one, with its votes. Their weight is too small for seats in hare.
func (n *liveNet) crowd(local *wire.Proposal, count int, txs []wire.TransactionID) (bodies [][]byte) {
	epoch, genesis := n.params.Epoch(local.Layer), n.params.Genesis.ID()
	for i := range count {
		var seed [32]byte
		binary.LittleEndian.PutUint32(seed[28:], uint32(i+1))
		key := ed25519.NewKeyFromSeed(seed[:])
		id := wire.NodeID(key.Public().(ed25519.PublicKey))
		atx := activation.ATX{ID: wire.ATXID(wire.Sum(id[:])), PublishEpoch: epoch - 1, Node: id, Weight: 1, Ticks: 1}
		var proof wire.VrfSignature
		for atx.VRFNonce == 0 || vrf.EligibleLayer(proof, epoch, n.params.LayersPerEpoch) != local.Layer {
			atx.VRFNonce++
			proof = vrf.Prove(seed, proposal.SlotMessage(local.EpochData.Beacon, epoch, atx.VRFNonce, 0))
		}
		n.addATX(atx)
		data := *local.EpochData
		data.EligibilityCount /= 100 // the local identity has that much more weight
		b := proposal.NewBuild(proposal.Draft{
			Layer: local.Layer, Atx: atx.ID, Smesher: id, Epoch: &data, Slots: []wire.VotingEligibility{{Sig: proof}},
			Opinion: wire.Opinion{Votes: local.Votes, Hash: local.OpinionHash}, Txs: txs,
		})
		sign := func(domain signing.Domain, body []byte) wire.EdSignature {
			return wire.EdSignature(ed25519.Sign(key, slices.Concat(genesis[:], []byte{byte(domain)}, body)))
		}
		body := b.SignBallot(sign(signing.Ballot, b.BallotBytes()))
		bodies = append(bodies, codec.MustEncode(b.Sign(sign(signing.Proposal, body))))
	}
	return bodies
}

// crowded returns a leader that has proposed in the first layer of a network with a crowd.
func crowded(t testing.TB, count, txs int) (n *liveNet, p *process, bodies [][]byte) {
	n = newLiveNet(t, liveParams(), 1)
	n.activate(2)
	p = n.run("a")
	n.awaitLeader(p)
	n.silence(2)
	n.move(n.start(n.genesis+1), p)
	n.await("proposal", func() bool { return n.count(contract.TopicProposal) == 1 })
	local, ids := new(wire.Proposal), make([]wire.TransactionID, txs)
	n.mu.Lock()
	require.NoError(t, codec.Decode(n.bodies[contract.TopicProposal][0], local))
	n.mu.Unlock()
	for i := range ids {
		ids[i] = wire.TransactionID(wire.Sum(fmt.Append(nil, i)))
	}
	return n, p, n.crowd(local, count, ids)
}

// gossipAll delivers proposals, of which some are in validation at a time.
func (n *liveNet) gossipAll(bodies [][]byte, parallel int) {
	var group sync.WaitGroup
	for part := range slices.Chunk(bodies, (len(bodies)+parallel-1)/parallel) {
		group.Go(func() {
			for _, body := range part {
				r, err := bus.Request(n.ctx, n.gossip, contract.GossipIn(contract.TopicProposal),
					contract.PeerMessage{Peer: "12D3", Body: body})
				if err != nil || r.Action != validation.Accept {
					n.t.Errorf("proposal: %s %s %v", r.Rule, r.Detail, err)
					return
				}
			}
		})
	}
	group.Wait()
}

// The ballots of proposals that arrive one by one end in one digest.
func TestProposal_DigestsAreMerged(t *testing.T) {
	n, p, bodies := crowded(t, 8, 0)
	n.gossipAll(bodies, 1)
	n.agree(n.genesis+1, p)
	n.awaitRewards(n.genesis+1, len(bodies)+1)
	require.True(t, n.query("SELECT FROM consensus.digests HAVING count(*) = 1"))
	n.end(p)
	ballots, err := db.NewDigestReader(db.Postgres(storetest.Open(t, n.url, "consensus"), nil, nil)).
		Layer(t.Context(), n.genesis+1)
	require.NoError(t, err)
	require.Len(t, ballots, len(bodies)+1)
}

func TestProposal_TransactionsAreLinkedOnce(t *testing.T) {
	n, p, bodies := crowded(t, 3, 700)
	defer n.end(p)
	n.gossipAll(bodies, 1)
	require.EqualValues(t, 700, n.linked.Load())
}

// postgresSeconds returns the CPU time of the processes that serve the test's database.
func (w *world) postgresSeconds() (sum float64) {
	pids, err := store.Query[int](context.Background(), w.rows,
		"SELECT pid FROM pg_stat_activity WHERE datname = current_database()").All()
	require.NoError(w.t, err)
	for _, pid := range pids {
		var nanoseconds float64
		stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/schedstat", pid))
		_, _ = fmt.Fscan(strings.NewReader(string(stat)), &nanoseconds)
		sum += nanoseconds / 1e9
	}
	return sum
}

// BenchmarkLayer measures a layer of mainnet from its proposals to its certificate. The CPU time includes
// the bus and the senders; the time of Postgres is not included. Run it with -benchtime 1x.
func BenchmarkLayer(b *testing.B) {
	for _, c := range []struct{ proposals, txs, parallel int }{
		{1340, 0, 4}, {1340, 0, 16}, {1340, 700, 16}, {wire.MaxHareProposals - 1, 0, 16},
	} {
		b.Run(fmt.Sprintf("proposals=%d/txs=%d/parallel=%d", c.proposals, c.txs, c.parallel), func(b *testing.B) {
			n, p, bodies := crowded(b, c.proposals, c.txs)
			defer n.end(p)
			b.ResetTimer()
			cpu, postgres, began := cpuSeconds(), n.postgresSeconds(), time.Now()
			n.gossipAll(bodies, c.parallel)
			b.ReportMetric(time.Since(began).Seconds(), "intake-s")
			if c.txs == 0 { // the replacement of state has no transactions for a block
				n.agree(n.genesis+1, p)
				n.awaitRewards(n.genesis+1, c.proposals+1)
			}
			b.ReportMetric(cpuSeconds()-cpu, "cpu-s")
			b.ReportMetric(n.postgresSeconds()-postgres, "postgres-cpu-s")
		})
	}
}

// awaitRewards waits until a layer is processed, and checks the number of rewards in its block.
func (n *liveNet) awaitRewards(layer wire.LayerID, rewards int) {
	n.await("processing", func() bool {
		return n.query("SELECT FROM consensus.layers WHERE layer = $1 AND processed", int64(layer))
	})
	var blob []byte
	require.NoError(n.t, n.rows.QueryRow(n.ctx, "SELECT blob FROM state.blocks WHERE layer = $1", layer).Scan(&blob))
	var block wire.Block
	require.NoError(n.t, codec.Decode(blob, &block))
	require.Len(n.t, block.Rewards, rewards)
}
