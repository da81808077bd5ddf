package bench

import (
	"context"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/p2p"
	"github.com/smeshery/smeshery/services/gossip/peertest"
	"github.com/smeshery/smeshery/test/bench/history"
	"github.com/smeshery/smeshery/test/peerhost"
)

// peer is the node's only peer. It lists all ATXs, and serves the active sets and what was signed in its session. It
// implements fetch.Store.
type peer struct {
	history *history.History
	host    *p2p.Host

	mu      sync.Mutex
	objects map[wire.Hash32][]byte
	sets    map[wire.Hash32]*history.Set
	ballots map[wire.LayerID][]wire.BallotID
	// intake has the ids of the ATXs that were offered.
	intake []wire.Hash32
	// firstATX is when the node first requested one of them.
	firstATX time.Time
	// downloads counts the requests for each active set.
	downloads map[wire.Hash32]int
	// received has the node's proposals.
	received map[wire.LayerID][]arrival
}

type arrival struct {
	id wire.ProposalID
	at time.Time
}

func newPeer(h *history.History, params network.Params, dir string) (*peer, error) {
	host, err := peerhost.Listen(params, dir)
	if err != nil {
		return nil, err
	}
	p := &peer{
		history: h, host: host, objects: make(map[wire.Hash32][]byte), sets: make(map[wire.Hash32]*history.Set),
		ballots: make(map[wire.LayerID][]wire.BallotID), downloads: make(map[wire.Hash32]int),
		received: make(map[wire.LayerID][]arrival),
	}
	for _, set := range append(h.Sets(h.Current()), h.Sets(h.Current()+1)...) {
		p.sets[set.Hash] = set
	}
	return p, nil
}

func (p *peer) run(ctx context.Context) error {
	return p.host.Run(ctx, peerhost.Handlers(&peertest.Peer{Store: p, Unlimited: true}, p.receive))
}

func (p *peer) receive(topic contract.GossipTopic, body []byte) {
	var proposal wire.Proposal
	if topic != contract.TopicProposal || codec.Decode(body, &proposal) != nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.received[proposal.Layer] = append(p.received[proposal.Layer], arrival{proposal.ID(), time.Now()})
}

// arrivals returns the node's proposals for a layer so far.
func (p *peer) arrivals(layer wire.LayerID) []arrival {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.received[layer]
}

// publish drops the messages if the node is not connected, as a network does.
func (p *peer) publish(topic contract.GossipTopic, messages [][]byte) {
	for _, m := range messages {
		_ = p.host.Publish(topic, m)
	}
}

// propose serves and publishes proposals, which may name another active set than the sets of the history.
func (p *peer) propose(proposals []*wire.Proposal, set *history.Set) {
	messages := make([][]byte, len(proposals))
	p.mu.Lock()
	if set != nil {
		p.sets[set.Hash] = set
	}
	for i, proposal := range proposals {
		ballot := proposal.Ballot.ID()
		messages[i] = codec.MustEncode(proposal)
		p.objects[wire.Pad32(proposal.ID())] = messages[i]
		p.objects[wire.Pad32(ballot)] = codec.MustEncode(&proposal.Ballot)
		p.ballots[proposal.Layer] = append(p.ballots[proposal.Layer], ballot)
	}
	p.mu.Unlock()
	p.publish(contract.TopicProposal, messages)
}

// offer lists and serves new ATXs.
func (p *peer) offer(in *history.Intake) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.intake = in.IDs
	p.objects[wire.Hash32(in.Round.Ref())] = codec.MustEncode(in.Round)
	for i, id := range in.IDs {
		p.objects[id] = in.ATXs[i]
	}
}

// requests returns when the node first requested an ATX, and how often it requested an active set.
func (p *peer) requests(set wire.Hash32) (firstATX time.Time, downloads int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.firstATX, p.downloads[set]
}

// EpochATXs implements fetch.Store.
func (p *peer) EpochATXs(publish wire.EpochID) (fetch.IDs, error) {
	count, pieces := p.history.ATXIDs(publish + 1)
	var offered []wire.Hash32
	if publish == p.history.Current() {
		p.mu.Lock()
		offered = p.intake
		p.mu.Unlock()
	}
	return fetch.IDs{Count: count + len(offered), Pieces: func(yield func([]wire.Hash32, error) bool) {
		for ids := range pieces {
			if !yield(ids, p.history.Err()) {
				return
			}
		}
		fetch.IDsOf(offered).Pieces(yield)
	}}, nil
}

// MaliciousIDs implements fetch.Store.
func (p *peer) MaliciousIDs() (fetch.IDs, error) { return fetch.IDsOf[wire.NodeID](nil), nil }

// Ballots implements fetch.Store.
func (p *peer) Ballots(layer wire.LayerID) ([]wire.BallotID, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.ballots[layer], nil
}

// AggregatedHashes implements fetch.Store.
func (p *peer) AggregatedHashes([]wire.LayerID) (map[wire.LayerID]wire.Hash32, error) {
	return nil, nil
}

// Certificates implements fetch.Store.
func (p *peer) Certificates(wire.LayerID) ([]fetch.CertificateRow, error) { return nil, nil }

// Certificate implements fetch.Store.
func (p *peer) Certificate(wire.LayerID, wire.BlockID) ([]byte, error) { return nil, nil }

// Parts implements fetch.Store.
func (p *peer) Parts(hint wire.Hint, keys []wire.Hash32, offset, length int) (map[wire.Hash32]fetch.Part, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	parts := make(map[wire.Hash32]fetch.Part, len(keys))
	for _, key := range keys {
		if raw, ok := p.objects[key]; ok {
			parts[key] = fetch.Part{Size: len(raw), Data: raw[min(offset, len(raw)):min(offset+length, len(raw))]}
		} else if set := p.sets[key]; set != nil {
			parts[key] = (fetch.Part{Size: set.Size(), Data: set.Part(offset, length)})
			if offset == 0 {
				p.downloads[key]++
			}
		}
	}
	servesATX := hint == wire.HintATX && len(parts) > 0
	if servesATX && p.firstATX.IsZero() {
		p.firstATX = time.Now()
	}
	return parts, p.history.Err()
}
