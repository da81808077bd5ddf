package test

import (
	"context"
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
	"github.com/smeshery/smeshery/test/harness"
)

// equivocator is a peer with copied keys: when it receives a message of an identity, it
// publishes another one for the same slot.
type equivocator struct {
	t      *testing.T
	host   *p2p.Host
	prefix [20]byte

	mu sync.Mutex
	// first has the data of each identity's first ballot of the epoch.
	first map[wire.NodeID]*wire.EpochData
	// conflicts has functions that return the other message, or nil.
	conflicts map[contract.GossipTopic]func(body []byte) (other []byte)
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
		conflicts: make(map[contract.GossipTopic]func([]byte) []byte),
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
	if conflict := e.conflicts[topic]; conflict != nil {
		if other := conflict(body); other != nil && e.host.Publish(topic, other) == nil {
			delete(e.conflicts, topic)
		}
	}
	if topic == contract.TopicProposal {
		e.remember(body)
	}
	return validation.Result{Action: validation.Accept}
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
	e.conflicts[topic] = f
}

// wait waits until all conflicting messages are published.
func (e *equivocator) wait() {
	e.t.Helper()
	require.Eventually(e.t, func() bool {
		e.mu.Lock()
		defer e.mu.Unlock()
		return len(e.conflicts) == 0
	}, 4*time.Minute, 10*time.Millisecond)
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
