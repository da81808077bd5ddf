package beacon

import (
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Tick advances the protocol to now: it ends phases and starts epochs. Errors are
// internal; the protocol then does not participate in the epoch.
func (p *Protocol) Tick(now time.Time) (Effects, error) {
	if p.params.Rounds == 0 {
		p.seen = max(p.seen, p.params.epochAt(now))
		return p.flush(), nil
	}
	var err error
	if p.phase != Idle && !now.Before(p.deadline) {
		err = p.endPhase(now)
	}
	if epoch := p.params.epochAt(now); epoch > p.seen {
		p.seen = epoch
		if e := p.startEpoch(now, epoch); err == nil {
			err = e
		}
	}
	return p.flush(), err
}

// startEpoch implements spec 05 §12.
func (p *Protocol) startEpoch(now time.Time, epoch wire.EpochID) error {
	first := epoch.FirstLayer(p.params.LayersPerEpoch)
	if p.phase != Idle {
		return nil
	}
	isEpochStart := p.params.Clock.LayerAt(now) == first
	canParticipate := first > p.params.EffectiveGenesis && p.synced && p.params.runsIn(epoch)
	if !isEpochStart || !canParticipate {
		p.evict(epoch)
		return nil
	}
	s, err := p.state(epoch)
	if s == nil {
		p.evict(epoch)
		return err
	}
	p.becomeProposing(now, s)
	return nil
}

func (p *Protocol) becomeProposing(now time.Time, s *epochState) {
	p.running = s
	p.phase = Proposing
	p.round = 0
	p.nextVote = time.Time{}
	p.opinion = Opinion{}
	p.deadline = now.Add(p.params.ProposalDuration)
	p.coin.StartEpoch(s.epoch)
	for _, local := range s.locals {
		if !s.malicious[local.id] {
			p.sign(SignProposal, local.id, proposalInput(local.nonce, s.epoch))
		}
	}
}

// endPhase ends the current phase and starts the next.
func (p *Protocol) endPhase(now time.Time) error {
	if !p.listening {
		// Without the votes of peers, the result would be a beacon that only this node has.
		p.coin.FinishRound()
		p.becomeIdle()
		return nil
	}
	switch p.phase {
	case Proposing:
		p.running.phaseEnd = now
		p.becomeFirstVoting(now)
	case FirstVoting:
		p.opinion = p.running.tally(p.params.Theta)
		p.opinion.Undecided = nil
		return p.nextRound(now)
	case Voting:
		p.opinion = p.running.tally(p.params.Theta)
		p.becomeTossing(now)
	case Tossing:
		coin, ok := p.coin.FinishRound()
		if !ok {
			p.becomeIdle()
			return nil
		}
		p.opinion = p.opinion.decide(coin)
		return p.nextRound(now)
	case Idle: // no phase is running
	}
	return nil
}

func (p *Protocol) nextRound(now time.Time) error {
	if p.round+1 < p.params.Rounds {
		p.becomeVoting(now)
		return nil
	}
	target := p.running.epoch + 1
	beacon, ok := p.opinion.beacon()
	p.becomeIdle()
	if !ok {
		return nil
	}
	return p.setBeacon(target, beacon)
}

func (p *Protocol) becomeFirstVoting(now time.Time) {
	p.phase = FirstVoting
	p.deadline = now.Add(p.params.FirstVotingRound)
	p.nextVote = p.deadline.Add(-p.params.Grace)
	body := wire.FirstVotingMessageBody{
		EpochID:                   p.running.epoch,
		ValidProposals:            listed(p.running.valid),
		PotentiallyValidProposals: listed(p.running.potential),
	}
	raw := codec.MustEncode(&body)
	for _, local := range p.running.locals {
		p.sign(SignFirstVote, local.id, raw)
	}
}

// listed returns the sorted set, limited to the size of a message, because longer ones
// make go-spacemesh fail (spec 05 §21.8).
func listed(set proposalSet) []Proposal {
	list := set.sorted()
	return list[:min(len(list), wire.MaxBeaconProposals)]
}

func (p *Protocol) becomeVoting(now time.Time) {
	p.phase = Voting
	p.round++
	p.deadline = now.Add(p.params.VotingRound)
	p.nextVote = p.deadline.Add(p.params.WeakCoinRound - p.params.Grace)
	for _, local := range p.running.locals {
		v := p.running.voters[local.id]
		if v == nil || !v.listed {
			continue
		}
		body := wire.FollowingVotingMessageBody{
			EpochID: p.running.epoch, RoundID: p.round, VotesBitVector: EncodeVotes(v.first, p.opinion.Support),
		}
		p.sign(SignVote, local.id, codec.MustEncode(&body))
	}
}

func (p *Protocol) becomeTossing(now time.Time) {
	p.phase = Tossing
	p.deadline = now.Add(p.params.WeakCoinRound)
	p.coin.StartRound(p.round)
	for _, local := range p.running.locals {
		units := coinSource{p}.Units(local.id, p.running.epoch)
		if units > 0 {
			p.sign(SignToss, local.id, tossInputs(local.nonce, p.running.epoch, p.round, units)...)
		}
	}
}

func (p *Protocol) becomeIdle() {
	epoch := p.running.epoch
	p.phase = Idle
	p.running = nil
	p.coin.FinishEpoch()
	p.evict(epoch)
}

// evict drops the state of an old epoch (spec 05 §12 step 5). A tally of ballots stays until it has a result:
// a node that syncs may be in the middle of it.
func (p *Protocol) evict(epoch wire.EpochID) {
	old := func(e wire.EpochID) bool { return epoch > 3 && e <= epoch-3 }
	for e := range p.epochs {
		if e <= epoch {
			delete(p.epochs, e)
		}
	}
	for e := range p.beacons {
		if old(e) {
			delete(p.beacons, e)
		}
	}
}

// Signed processes the signatures for a Request, in the order of its messages. Late
// ones are dropped. Errors are internal.
func (p *Protocol) Signed(now time.Time, r Request, signatures [][]byte) (Effects, error) {
	outdated := p.phase == Idle || r.Epoch != p.running.epoch || r.Round != p.round
	if outdated || len(signatures) != len(r.Messages) {
		return p.flush(), nil
	}
	message, err := p.assemble(now, r, signatures)
	if err == nil && message.Bytes != nil {
		if p.handle(now, message.Topic, message.Bytes).Action == validation.Accept {
			p.out.Publish = append(p.out.Publish, message)
		}
	}
	return p.flush(), err
}

// assemble builds a message from signatures. Without Bytes there is nothing to send.
func (p *Protocol) assemble(now time.Time, r Request, signatures [][]byte) (Message, error) {
	for _, sig := range signatures {
		if len(sig) != r.Kind.size() {
			return Message{}, fmt.Errorf("request of kind %d: signature has %d bytes", r.Kind, len(sig))
		}
	}
	switch r.Kind {
	case SignProposal:
		return p.assembleProposal(now, r.Node, wire.VrfSignature(signatures[0])), nil
	case SignFirstVote:
		return Message{TopicFirstVote, slices.Concat(r.Messages[0], r.Node[:], signatures[0])}, nil
	case SignVote:
		return Message{TopicVote, slices.Concat(r.Messages[0], r.Node[:], signatures[0])}, nil
	case SignToss: // its message is made of all proofs, as follows
	}
	proofs := make([]wire.VrfSignature, len(signatures))
	for i, sig := range signatures {
		proofs[i] = wire.VrfSignature(sig)
	}
	toss := p.coin.Select(r.Node, proofs)
	if toss == nil {
		return Message{}, nil
	}
	return Message{TopicWeakCoin, codec.MustEncode(toss)}, nil
}

// assembleProposal returns no message for a proposal that does not pass the thresholds.
func (p *Protocol) assembleProposal(now time.Time, id wire.NodeID, proof wire.VrfSignature) Message {
	m := p.running.member(id)
	if m == nil || p.running.grade(now, p.params.Grace, m, &proof) == Invalid {
		return Message{}
	}
	message := wire.BeaconProposalMessage{EpochID: p.running.epoch, NodeID: id, VRFSignature: proof}
	return Message{TopicProposal, codec.MustEncode(&message)}
}

func (k Kind) size() int {
	if k == SignFirstVote || k == SignVote {
		return len(wire.EdSignature{})
	}
	return len(wire.VrfSignature{})
}
