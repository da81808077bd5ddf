package byzantine

import (
	"crypto/rand"
	"slices"
	"sync"
	"time"

	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
	"github.com/smeshery/smeshery/test/peerhost"
)

// adversary is one participant with four identities.
type adversary struct {
	*honestNetwork
	// bold and wary have a twentieth of the weight each. bold sends the strongest form of an attack, and wary a form
	// that the strict rules do not reject. least and liar have a weight of 1.
	bold, wary, least, liar *identity
	objects                 objects
	// honestProposals has the first honest proposal of each layer.
	honestProposals sync.Map
	// senders has a peer for each identity, which is replaced when a node has disconnected it.
	senders map[*identity]*peerhost.Scripted
}

func newAdversary(n *honestNetwork) *adversary {
	a := &adversary{honestNetwork: n, senders: make(map[*identity]*peerhost.Scripted)}
	a.bold = a.newIdentity()
	a.wary = a.newIdentity()
	a.least = a.newIdentity()
	a.liar = a.newIdentity()
	listener := a.newPeer()
	listener.OnGossip(a.receive)
	a.join(listener, peer.TopicProposal)
	return a
}

func (a *adversary) identities() []*identity { return []*identity{a.bold, a.wary, a.least, a.liar} }

func (a *adversary) owns(id wire.NodeID) bool {
	return slices.ContainsFunc(a.identities(), func(s *identity) bool { return s.id == id })
}

func (*adversary) random() (out wire.Hash32) {
	_, _ = rand.Read(out[:])
	return out
}

func (a *adversary) newPeer() *peerhost.Scripted {
	p, err := peerhost.NewScripted(a.t.Context(), &a.params, a.random(), &a.objects)
	require.NoError(a.t, err)
	a.t.Cleanup(func() { _ = p.Close() })
	return p
}

func (a *adversary) join(p *peerhost.Scripted, topics ...string) {
	for _, node := range a.peers {
		require.NoError(a.t, p.Join(a.t.Context(), node, topics...))
	}
}

func (a *adversary) receive(_ libpeer.ID, _ string, body []byte) {
	p := new(wire.Proposal)
	if codec.Decode(body, p) == nil && !a.owns(p.SmesherID) {
		a.honestProposals.LoadOrStore(p.Layer, p)
	}
}

// sender returns a peer that is connected to all nodes. A ban costs nothing, because a peer is only a key.
func (a *adversary) sender(s *identity) *peerhost.Scripted {
	p := a.senders[s]
	isCut := func(node libpeer.AddrInfo) bool { return !p.IsConnected(node.ID) }
	if p == nil || slices.ContainsFunc(a.peers, isCut) {
		p = a.newPeer()
		a.join(p)
		a.senders[s] = p
	}
	return p
}

// publish sends a message to all nodes.
func (s *identity) publish(topic string, m codec.Serializer) {
	p := s.sender(s)
	for _, node := range s.peers {
		p.Publish(node.ID, topic, codec.MustEncode(m))
	}
}

// honestProposal waits for the first honest proposal of a layer. It returns nil if none comes before hare begins.
func (a *adversary) honestProposal(layer wire.LayerID) *wire.Proposal {
	end := a.params.Clock().Start(layer).Add(preround)
	var proposal *wire.Proposal
	harness.Within(time.Until(end), 10*time.Millisecond, func() bool {
		stored, _ := a.honestProposals.Load(layer)
		proposal, _ = stored.(*wire.Proposal)
		return proposal != nil
	})
	return proposal
}

// beacon returns the beacon in the honest first ballots of an epoch so far; false if there are none.
func (a *adversary) beacon(epoch wire.EpochID) (wire.Beacon, bool) {
	for layer := a.params.FirstLayer(epoch); a.params.Epoch(layer) == epoch; layer++ {
		if p, ok := a.honestProposals.Load(layer); ok && p.(*wire.Proposal).EpochData != nil {
			return p.(*wire.Proposal).EpochData.Beacon, true
		}
	}
	return wire.Beacon{}, false
}

// activateAll publishes the ATXs for an epoch, whose honest ATXs have arrived.
func (a *adversary) activateAll(target wire.EpochID) {
	var honest uint64
	for _, weight := range a.weights(target) {
		honest += weight
	}
	twentieth := max(honest/18, a.minTicks) // the honest identities have 18 twentieths of the whole weight
	for s, ticks := range map[*identity]uint64{a.bold: twentieth, a.wary: twentieth, a.least: 1, a.liar: 1} {
		s.publish(peer.TopicATX, s.activate(target, ticks))
	}
}

// share returns the adversary's part of some amounts.
func (a *adversary) share(amounts map[wire.NodeID]uint64) float64 {
	var own, all uint64
	for id, amount := range amounts {
		all += amount
		if a.owns(id) {
			own += amount
		}
	}
	return float64(own) / float64(max(all, 1))
}

// objects is a fetch.Store that serves objects by their hashes, and empty lists.
type objects struct{ byHash sync.Map }

func (o *objects) put(hash wire.Hash32, m codec.Serializer) {
	o.byHash.Store(hash, codec.MustEncode(m))
}

func (o *objects) get(hash wire.Hash32) []byte {
	found, _ := o.byHash.Load(hash)
	raw, _ := found.([]byte)
	return raw
}

func (o *objects) Parts(_ wire.Hint, keys []wire.Hash32, offset, length int) (map[wire.Hash32]fetch.Part, error) {
	return peerhost.Parts(o.get, keys, offset, length), nil
}

func (*objects) EpochATXs(wire.EpochID) (fetch.IDs, error)                 { return fetch.IDsOf[wire.ATXID](nil), nil }
func (*objects) MaliciousIDs() (fetch.IDs, error)                          { return fetch.IDsOf[wire.NodeID](nil), nil }
func (*objects) Ballots(wire.LayerID) ([]wire.BallotID, error)             { return nil, nil }
func (*objects) Certificates(wire.LayerID) ([]fetch.CertificateRow, error) { return nil, nil }
func (*objects) Certificate(wire.LayerID, wire.BlockID) ([]byte, error)    { return nil, nil }

func (*objects) AggregatedHashes([]wire.LayerID) (map[wire.LayerID]wire.Hash32, error) {
	return nil, nil
}
