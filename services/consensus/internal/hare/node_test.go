package hare_test

import (
	"context"
	"crypto/ed25519"
	"strconv"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/codec"
	protocol "github.com/smeshery/smeshery/pkg/hare"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Identities implements hare.Keys.
func (n *node) Identities() (out []wire.NodeID) {
	for _, id := range n.identities {
		out = append(out, id.node)
	}
	return out
}

func (n *node) key(id wire.NodeID) identity {
	for _, local := range n.identities {
		if local.node == id {
			return local
		}
	}
	n.c.t.Error("a key of another node was requested")
	return identity{}
}

// Prove implements hare.Keys.
func (n *node) Prove(_ context.Context, items []contract.VRFItem) []contract.VRFResult {
	pass(latency + n.slowProofs)
	out := make([]contract.VRFResult, len(items))
	if n.noSigner {
		return out
	}
	for i, item := range items {
		out[i] = contract.VRFResult{Outcome: contract.Signed, Proof: vrf.Prove(n.key(item.NodeID).seed, item.Message)}
		if item.Draw {
			clear(out[i].Proof[32:])
		}
	}
	return out
}

// Sign implements hare.Keys, with the guard's rule: one message for a layer and round.
func (n *node) Sign(_ context.Context, items []contract.SignItem) []contract.SignResult {
	pass(latency + n.slowSigner)
	prefix := n.verifier.Prefix()
	out := make([]contract.SignResult, len(items))
	for i, item := range items {
		var meta wire.HareMetadata
		if codec.Decode(item.Body, &meta) != nil || item.Domain != uint8(signing.Hare) {
			n.c.t.Errorf("not hare's: %x", item.Body)
			continue
		}
		if !n.guard.allows(slot{item.NodeID, meta.Layer, meta.Round}, item.Body) {
			out[i] = contract.SignResult{Outcome: contract.SignRefused, Reason: "conflict"}
			continue
		}
		out[i] = contract.SignResult{Outcome: contract.Signed, Signature: sign(n.key(item.NodeID), prefix, item.Body)}
		if item.NodeID == n.spoiled {
			out[i].Signature[0] ^= 1
		}
	}
	return out
}

func sign(id identity, prefix, body []byte) wire.EdSignature {
	message := append(append(append([]byte{}, prefix...), byte(signing.Hare)), body...)
	return wire.EdSignature(ed25519.Sign(ed25519.NewKeyFromSeed(id.seed[:]), message))
}

// Publish implements hare.Publisher: it delivers to all other nodes, with a latency.
func (n *node) Publish(topic contract.GossipTopic, batch ...[]byte) {
	n.mu.Lock()
	for _, body := range batch {
		n.published = append(n.published, published{topic, body, time.Now()})
	}
	isolated, fresh := n.isolated, n.published[len(n.published)-len(batch):]
	n.mu.Unlock()
	for _, other := range n.c.nodes {
		if other == n || isolated {
			continue
		}
		time.AfterFunc(latency, func() {
			for _, m := range fresh {
				if driver := other.running.Load(); driver != nil {
					_, _ = driver.Handle(context.Background(), m.topic,
						contract.PeerMessage{Peer: "peer", Body: m.body})
				}
			}
		})
	}
}

// Enqueue implements hare.Results.
func (n *node) Enqueue(layer wire.LayerID, proposals []wire.ProposalID) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if _, twice := n.results[layer]; twice {
		n.c.t.Errorf("two results in layer %d", layer)
	}
	n.results[layer] = proposals
}

// BeaconOf implements hare.Node.
func (n *node) BeaconOf(wire.EpochID) (wire.Beacon, bool) { return beacon, !n.noBeacon }

// VerifyHare implements hare.Node.
func (n *node) VerifyHare(id wire.NodeID, body []byte, sig wire.EdSignature) bool {
	return n.verifier.Verify(signing.Hare, id, body, sig)
}

// IsMalicious implements hare.Node.
func (n *node) IsMalicious(id wire.NodeID) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, a := range n.reported {
		if a == id {
			return true
		}
	}
	return false
}

// ATX implements hare.Node.
func (n *node) ATX(_ wire.EpochID, atx wire.ATXID) (atxcache.Entry, bool) {
	for _, id := range n.c.ids {
		if id.atx == atx {
			return atxcache.Entry{ID: atx, NodeID: id.node, Weight: 1000, Ticks: 10}, true
		}
	}
	return atxcache.Entry{}, false
}

// Heights implements hare.Node.
func (*node) Claim(wire.EpochID, wire.ATXID, uint32) strict.Claim { return strict.Plausible }

func (n *node) Heights(_ wire.EpochID, ids []wire.NodeID) (out []uint64) {
	for range ids {
		out = append(out, 10)
	}
	return out
}

// ImportLayer implements hare.Node.
func (n *node) ImportLayer(_ context.Context, data contract.LayerData) (validation.Result, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.coins[data.Layer] = *data.Coin
	return validation.Result{Action: validation.Accept}, nil
}

// ReportMalfeasance implements hare.Node.
func (n *node) ReportMalfeasance(_ context.Context, proof *wire.MalfeasanceProof) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.reported = append(n.reported, proof.Data.MaliciousID())
}

// sent returns the rounds of the messages that the node published in a layer.
func (n *node) sent(layer wire.LayerID) (out []wire.IterRound) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, p := range n.published {
		m, err := wire.DecodeHare(p.body, p.topic == contract.TopicHare4)
		require.NoError(n.c.t, err)
		if m.Body.Layer == layer {
			out = append(out, m.Body.IterRound)
		}
	}
	return out
}

func (n *node) result(layer wire.LayerID) ([]wire.ProposalID, bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	r, ok := n.results[layer]
	return r, ok
}

var _ protocol.Oracle = (*lockedOracle)(nil)

func (*node) Holder(id wire.NodeID) string { return strconv.Itoa(int(id[0] % 2)) }
