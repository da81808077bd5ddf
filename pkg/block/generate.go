package block

import (
	"maps"
	"math/big"
	"math/bits"
	"slices"

	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Candidate is a proposal in hare's output, with values of its ATX and reference
// ballot.
type Candidate struct {
	ID  wire.ProposalID
	ATX wire.ATXID
	// Weight and BaseHeight come from the ATX; BaseHeight is the tick height without
	// the ATX's ticks.
	Weight, BaseHeight uint64
	// Slots is the eligibility count of the reference ballot.
	Slots uint32
	// Proofs is the number of eligibility proofs.
	Proofs   int
	MeshHash wire.Hash32
	Txs      []wire.TransactionID
}

// Params are the network's parameters (spec 06 §2).
type Params struct {
	GasLimit uint64
	// Threshold is the percentage of eligibility proofs that must agree on a mesh hash.
	Threshold int
	// Under the Strict rules, it is a percentage of the weight (spec 10 §10).
	Strict strict.Rules
}

// Txs returns a stored transaction; false if it or its header is missing.
type Txs func(wire.TransactionID) (mempool.BlockTx, bool)

// Plan has the content of a layer's block.
type Plan struct {
	Layer      wire.LayerID
	TickHeight uint64
	// Rewards are ascending by ATX.
	Rewards []wire.AnyReward
	// Txs has the transactions in the order of execution.
	Txs []wire.TransactionID
	// Optimistic: execute first, then build the block with Executed.
	Optimistic bool
}

// Block returns the block of a plan that is not optimistic.
func (p *Plan) Block() *wire.Block { return p.Executed(p.Txs) }

// Executed returns the block with these transactions, in order of execution.
func (p *Plan) Executed(txs []wire.TransactionID) *wire.Block {
	return &wire.Block{InnerBlock: wire.InnerBlock{
		LayerIndex: p.Layer, TickHeight: p.TickHeight, Rewards: p.Rewards, TxIDs: txs,
	}}
}

// Generate plans the block of a layer (spec 06 §10.2). prev is the node's aggregated
// hash of the previous layer. There must be at least one candidate, because an empty
// hare output has no plan. They are in the order of that output, which a leader need not sort. Errors are a *RuleError.
func Generate(params Params, layer wire.LayerID, candidates []Candidate, prev wire.Hash32, lookup Txs) (*Plan, error) {
	plan := &Plan{Layer: layer}
	if err := plan.rewards(candidates); err != nil {
		return nil, err
	}
	txs, err := collect(candidates, lookup)
	if err != nil {
		return nil, err
	}
	vote := countProofs
	if params.Strict.InLayer(layer) {
		vote = weighProofs
		plan.TickHeight = 0 // so every ballot counts for the block
	}
	if hash, ok := majority(candidates, params.Threshold, vote); ok {
		if hash != prev {
			return nil, violation(RuleMeshHash, "proposals have %s, this node has %s", hash, prev)
		}
		plan.Optimistic = true
	}
	if len(txs) == 0 {
		return plan, nil
	}
	limit := params.GasLimit
	if plan.Optimistic {
		limit = 0
	}
	if params.Strict.InLayer(layer) {
		common := seed(candidates)
		plan.Txs = mempool.FairBlockTxs(weighted(candidates, common), txs, common, limit)
		return plan, nil
	}
	plan.Txs = mempool.BlockTxs(txs, seed(candidates), limit)
	plan.Txs = plan.Txs[:min(len(plan.Txs), wire.MaxProposalTxs)] // a block with more cannot be encoded
	return plan, nil
}

func seed(candidates []Candidate) [32]byte {
	ids := make([]wire.ProposalID, len(candidates))
	for i := range candidates {
		ids[i] = candidates[i].ID
	}
	return mempool.BlockSeed(ids)
}

// shareBits is the precision of a proposal's share of a block.
const shareBits = 48

// weighted returns the lists of the candidates with their shares, in an order that follows from the seed (spec 10 §10).
func weighted(candidates []Candidate, common [32]byte) []mempool.Proposal {
	total := big.NewInt(1) // all weights may be 0
	lots := make(map[*Candidate]wire.Hash32, len(candidates))
	for i := range candidates {
		c := &candidates[i]
		total.Add(total, weighProofs(c))
		lots[c] = wire.Sum(common[:], c.ID[:])
	}
	byLot := func(a, b *Candidate) int { return wire.Compare(lots[a], lots[b]) }
	proposals := make([]mempool.Proposal, 0, len(candidates))
	for _, c := range slices.SortedFunc(maps.Keys(lots), byLot) {
		part := weighProofs(c)
		part.Lsh(part, shareBits)
		part.Quo(part, total)
		proposals = append(proposals, mempool.Proposal{Weight: max(part.Uint64(), 1), Txs: c.Txs})
	}
	return proposals
}

func (p *Plan) rewards(candidates []Candidate) error {
	for i := range candidates {
		c := &candidates[i]
		if c.Slots == 0 {
			return violation(RuleNoSlots, "atx %s", c.ATX)
		}
		p.TickHeight = max(p.TickHeight, c.BaseHeight)
		p.Rewards = append(p.Rewards, wire.AnyReward{AtxID: c.ATX, Weight: share(c.Weight, c.Slots, c.Proofs)})
	}
	slices.SortFunc(p.Rewards, func(a, b wire.AnyReward) int { return wire.Compare(a.AtxID, b.AtxID) })
	for i := 1; i < len(p.Rewards); i++ {
		if p.Rewards[i-1].AtxID == p.Rewards[i].AtxID {
			return violation(RuleDuplicateATX, "%s", p.Rewards[i].AtxID)
		}
	}
	return nil
}

// share returns weight/slots·proofs in lowest terms; numerator and denominator are truncated to 64
// bits.
func share(weight uint64, slots uint32, proofs int) wire.RatNum {
	num := weight
	den := uint64(slots)
	n := uint64(proofs)
	common := gcd(num, den)
	num /= common
	den /= common
	common = gcd(n, den)
	n /= common
	den /= common
	if num == 0 || n == 0 {
		return wire.RatNum{Denom: 1}
	}
	_, low := bits.Mul64(num, n)
	return wire.RatNum{Num: low, Denom: den}
}

func gcd(a, b uint64) uint64 {
	for b != 0 {
		a, b = b, a%b
	}
	return max(a, 1)
}

// countProofs is the vote of a proposal on the mesh hash (spec 06 §10.2).
func countProofs(c *Candidate) *big.Int { return big.NewInt(int64(c.Proofs)) }

// weightFractionBits keeps the vote of a small identity from being rounded to zero.
const weightFractionBits = 32

// weighProofs is that vote under the strict rules: the proposal's part of the weight of its ATX (spec 10 §10).
func weighProofs(c *Candidate) *big.Int {
	vote := new(big.Int).SetUint64(c.Weight)
	vote.Mul(vote, big.NewInt(int64(c.Proofs)))
	vote.Lsh(vote, weightFractionBits)
	return vote.Quo(vote, big.NewInt(int64(c.Slots)))
}

// majority returns the mesh hash that has at least threshold percent of the votes. The zero hash, of proposers without
// one, never wins.
func majority(candidates []Candidate, threshold int, vote func(*Candidate) *big.Int) (best wire.Hash32, found bool) {
	total := new(big.Int)
	votes := make(map[wire.Hash32]*big.Int)
	for i := range candidates {
		c := &candidates[i]
		sum := vote(c)
		total.Add(total, sum)
		if earlier := votes[c.MeshHash]; earlier != nil {
			sum.Add(sum, earlier)
		}
		votes[c.MeshHash] = sum
	}
	// With a threshold above 50 percent, only one hash can win; otherwise the first with the most votes wins.
	for i := range candidates {
		hash := candidates[i].MeshHash
		if wire.IsZero(hash) {
			continue
		}
		if !found || votes[hash].Cmp(votes[best]) > 0 {
			best = hash
			found = true
		}
	}
	if !found {
		return best, false
	}
	reached := new(big.Int).Mul(votes[best], big.NewInt(100))
	required := total.Mul(total, big.NewInt(int64(threshold)))
	return best, reached.Cmp(required) >= 0
}

func collect(candidates []Candidate, lookup Txs) ([]mempool.BlockTx, error) {
	var txs []mempool.BlockTx
	seen := make(map[wire.TransactionID]struct{})
	for i := range candidates {
		for _, id := range candidates[i].Txs {
			if _, twice := seen[id]; twice {
				continue
			}
			seen[id] = struct{}{}
			tx, ok := lookup(id)
			if !ok {
				return nil, violation(RuleMissingTx, "%s", id)
			}
			txs = append(txs, tx)
		}
	}
	return txs, nil
}
