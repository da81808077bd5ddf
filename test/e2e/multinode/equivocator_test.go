package multinode

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/testnet"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/p2p"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// equivocator is a peer with copied keys: when it receives a message of an identity, it signs another one for the same
// slot. The first of those halts all identities of their node, so it publishes none until it has signed them all.
type equivocator struct {
	t      *testing.T
	host   *p2p.Host
	prefix [20]byte

	mu sync.Mutex
	// first has the data of each identity's first ballot of the epoch.
	first map[wire.NodeID]*wire.EpochData
	// conflicts are signed in their order, and then published together.
	conflicts []conflict
	signed    int
}

// conflict is a message that conflicts with one that is yet to arrive.
type conflict struct {
	topic contract.GossipTopic
	// derive returns the other message, or nil if the body is not the one that it waits for.
	derive func(body []byte) (other []byte)
	other  []byte
}

func newEquivocator(t *testing.T, p *testnet.Plan) *equivocator {
	t.Helper()
	params := network.Fastnet()
	params.Genesis.Time = p.Genesis
	params.LayersPerEpoch = harness.QuickPerEpoch
	cfg := p2p.Config(config.Defaults().Host(params))
	cfg.Dir, cfg.Listen = t.TempDir(), []string{"/ip4/127.0.0.1/tcp/0"}
	cfg.PrivateNetwork, cfg.DisableNATPort, cfg.DisableDHT = true, true, true
	for _, n := range p.Nodes {
		cfg.Bootnodes = append(cfg.Bootnodes, n.Address())
	}
	e := &equivocator{
		t: t, prefix: params.Genesis.ID(), first: make(map[wire.NodeID]*wire.EpochData),
	}
	var err error
	e.host, err = p2p.Listen(cfg, p2p.Deps{})
	require.NoError(t, err)
	runHost(t, e.host, gossip.Handlers{Validate: e.validate})
	return e
}

func (e *equivocator) validate(_ context.Context, _ string, topic contract.GossipTopic, body []byte) validation.Result {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.signed < len(e.conflicts) && e.conflicts[e.signed].topic == topic {
		e.signNext(body)
	}
	if topic == contract.TopicProposal {
		e.remember(body)
	}
	return validation.Result{Action: validation.Accept}
}

func (e *equivocator) signNext(body []byte) {
	next := &e.conflicts[e.signed]
	next.other = next.derive(body)
	if next.other != nil {
		e.signed++
	}
}

func (e *equivocator) remember(body []byte) {
	p := new(wire.Proposal)
	if codec.Decode(body, p) == nil && p.EpochData != nil {
		e.first[p.SmesherID] = p.EpochData
	}
}

func (e *equivocator) equivocate(topic contract.GossipTopic, f func(body []byte) (other []byte)) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.conflicts = append(e.conflicts, conflict{topic: topic, derive: f})
}

// publish waits until all conflicting messages are signed, and publishes them.
func (e *equivocator) publish() {
	e.t.Helper()
	require.Eventually(e.t, func() bool {
		e.mu.Lock()
		defer e.mu.Unlock()
		return e.signed == len(e.conflicts)
	}, 4*time.Minute, 10*time.Millisecond)
	for _, c := range slices.Backward(e.conflicts) { // the latest expires first
		require.NoError(e.t, e.host.Publish(c.topic, c.other))
	}
}

func (e *equivocator) sign(key signing.Key, r signing.Request) wire.EdSignature {
	s, err := key.Sign(e.prefix[:], r)
	if err != nil {
		panic(err) // the domain is known
	}
	return s
}

// twoBallots signs a second ballot in a layer, which repeats the data of the epoch's first one.
func (e *equivocator) twoBallots(key signing.Key) {
	e.equivocate(contract.TopicProposal, func(body []byte) []byte {
		p := new(wire.Proposal)
		if codec.Decode(body, p) != nil || p.SmesherID != key.NodeID() || p.EpochData != nil ||
			e.first[p.SmesherID] == nil {
			return nil
		}
		p.RefBallot, p.EpochData = wire.BallotID{}, e.first[p.SmesherID]
		p.Ballot.Signature = e.sign(key, signing.SignBallot{
			Meta: wire.BallotMetadata{Layer: p.Layer, MsgHash: p.Hash()},
		})
		p.Signature = e.sign(key, signing.SignProposal{
			Meta: wire.BallotMetadata{Layer: p.Layer, MsgHash: p.InnerHash()},
		})
		return codec.MustEncode(p)
	})
}

// twoHareMessages signs a second message in a round of hare, with other proposals.
func (e *equivocator) twoHareMessages(key signing.Key) {
	e.equivocate(contract.TopicHare3, func(body []byte) []byte {
		m := new(wire.HareMessage)
		if codec.Decode(body, m) != nil || m.Sender != key.NodeID() || len(m.Body.Value.Proposals) == 0 {
			return nil
		}
		m.Body.Value.Proposals = m.Body.Value.Proposals[1:]
		m.Signature = e.sign(key, signing.SignHare{Meta: m.Body.Metadata()})
		return codec.MustEncode(m)
	})
}

// twoATXs signs a second ATX in an epoch, with another coinbase.
func (e *equivocator) twoATXs(key signing.Key) {
	e.equivocate(contract.TopicATX, func(body []byte) []byte {
		a := new(wire.ActivationTxV1)
		if codec.Decode(body, a) != nil || a.SmesherID != key.NodeID() {
			return nil
		}
		a.Coinbase[23]++
		a.Signature = e.sign(key, signing.SignATXv1{ATX: a})
		return codec.MustEncode(a)
	})
}
