package beacon

import (
	"math/big"
	"time"

	"github.com/smeshery/smeshery/pkg/layerclock"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Topics of the beacon's gossip messages (spec 05 §1.2).
const (
	TopicProposal  = "bp1"
	TopicFirstVote = "bf1"
	TopicVote      = "bo1"
	TopicWeakCoin  = "bw1"
)

// Params are the network's parameters for the beacon (spec 05 §1.2).
type Params struct {
	Rounds uint32   // K; 0 switches the protocol off
	Kappa  uint64   // expected number of proposals, before adversaries
	Q      *big.Rat // maximum share of the adversary
	Theta  *big.Rat // share of the weight that decides a vote

	Grace            time.Duration
	ProposalDuration time.Duration
	FirstVotingRound time.Duration
	VotingRound      time.Duration
	WeakCoinRound    time.Duration

	VotesLimit  int // proposals in the basis of a vote bit vector
	WeightUnits int // minimum number of eligibilities for a beacon from ballots

	Clock            layerclock.Clock
	LayersPerEpoch   uint32
	EffectiveGenesis wire.LayerID
	Strict           strict.Rules
}

// ParamsOf returns the beacon's parameters of a network. After a checkpoint recovery,
// effectiveGenesis differs from the network's (spec 05 §0.1).
func ParamsOf(n *network.Params, effectiveGenesis wire.LayerID) Params {
	b := &n.Beacon
	return Params{
		Rounds: b.RoundsNumber, Kappa: b.Kappa, Q: ratio(b.Q), Theta: ratio(b.Theta),
		Grace: b.GracePeriod, ProposalDuration: b.ProposalDuration, FirstVotingRound: b.FirstVotingRoundDuration,
		VotingRound: b.VotingRoundDuration, WeakCoinRound: b.WeakCoinRoundDuration,
		VotesLimit: int(b.VotesLimit), WeightUnits: int(b.SyncWeightUnits),
		Clock:          n.Clock(),
		LayersPerEpoch: n.LayersPerEpoch, EffectiveGenesis: effectiveGenesis,
		Strict: strict.Of(n),
	}
}

func ratio(f network.Fraction) *big.Rat {
	return new(big.Rat).SetFrac(new(big.Int).SetUint64(f.Num), new(big.Int).SetUint64(f.Denom))
}

// runsIn reports whether the protocol runs in an epoch, in which it computes the beacon of the next one.
func (p *Params) runsIn(epoch wire.EpochID) bool { return p.Rounds > 0 && !p.Strict.InEpoch(epoch+1) }

// epochStart returns the start of the epoch's first layer.
func (p *Params) epochStart(e wire.EpochID) time.Time {
	return p.Clock.Start(e.FirstLayer(p.LayersPerEpoch))
}

func (p *Params) epochAt(now time.Time) wire.EpochID {
	return p.Clock.LayerAt(now).Epoch(p.LayersPerEpoch)
}
