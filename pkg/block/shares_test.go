package block_test

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	spendGas = 36_218
	// A block has the default limit, which is no multiple of spendGas.
	blockGas = 100_107_000
	blockTxs = blockGas / spendGas
	// layerWeight is the weight of all proposals, of which an attacker has at most a ninth.
	layerWeight = 1_000_000_000
)

var (
	agreedHash = wire.Hash32{1}
	falseHash  = wire.Hash32{2}
)

// market has the transactions and the proposals of a layer.
type market struct {
	txs        map[wire.TransactionID]mempool.BlockTx
	payers     uint32
	candidates []block.Candidate
}

func newMarket() *market { return &market{txs: make(map[wire.TransactionID]mempool.BlockTx)} }

func (m *market) newPayer() (payer wire.Address) {
	m.payers++
	binary.BigEndian.PutUint32(payer[:], m.payers)
	return payer
}

func (m *market) sign(payer wire.Address, nonce, gas, price uint64) wire.TransactionID {
	id := wire.TransactionID(wire.Sum(binary.BigEndian.AppendUint64(nil, uint64(len(m.txs)))))
	header := wire.TxHeader{Principal: payer, Nonce: nonce, MaxGas: gas, GasPrice: price}
	m.txs[id] = mempool.BlockTx{Tx: mempool.Tx{ID: id, Header: header}}
	return id
}

// pay returns the payments of new payers.
func (m *market) pay(payers int, each, price uint64) (ids []wire.TransactionID) {
	for range payers {
		payer := m.newPayer()
		for nonce := range each {
			ids = append(ids, m.sign(payer, nonce, spendGas, price))
		}
	}
	return ids
}

func (m *market) propose(weight uint64, hash wire.Hash32, txs ...wire.TransactionID) {
	c := block.Candidate{Weight: weight, Slots: 1, Proofs: 1, MeshHash: hash, Txs: txs}
	binary.BigEndian.PutUint32(c.ID[:], uint32(len(m.candidates)))
	copy(c.ATX[:], c.ID[:])
	m.candidates = append(m.candidates, c)
}

// proposeHonestly adds fifty proposals with the same list, which have nine tenths of the weight.
func (m *market) proposeHonestly(txs ...wire.TransactionID) {
	const proposals = 50
	for range proposals {
		m.propose(layerWeight*9/10/proposals, agreedHash, txs...)
	}
}

func (m *market) plan(t *testing.T, rules strict.Rules) *block.Plan {
	params := block.Params{GasLimit: blockGas, Threshold: 90, Strict: rules}
	lookup := func(id wire.TransactionID) (mempool.BlockTx, bool) {
		tx, ok := m.txs[id]
		return tx, ok
	}
	plan, err := block.Generate(params, 9, m.candidates, agreedHash, lookup)
	require.NoError(t, err)
	return plan
}

// served counts the wanted transactions among those that the gas of a block lets execute.
func (m *market) served(plan *block.Plan, wanted []wire.TransactionID) (count int) {
	isWanted := make(map[wire.TransactionID]bool)
	for _, id := range wanted {
		isWanted[id] = true
	}
	var gas uint64
	for _, id := range plan.Txs {
		gas += m.txs[id].Header.MaxGas
		if gas <= blockGas && isWanted[id] {
			count++
		}
	}
	return count
}

func TestShares_FloodDisplacesNoPayment(t *testing.T) {
	for name, attack := range map[string]struct {
		weight, price uint64
		hash          wire.Hash32
		payers        int
	}{
		"weight 1, price 1":              {1, 1, agreedHash, 650},
		"false hash, prices never paid":  {layerWeight * 11 / 100, 1e9, falseHash, 650},
		"as many as a block can encode":  {1, 1, agreedHash, wire.MaxProposalTxs / 100},
		"an identity without any weight": {0, 1, agreedHash, 650},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMarket()
			honest := m.pay(500, 1, 1000)
			m.propose(attack.weight, attack.hash, m.pay(attack.payers, 100, attack.price)...)
			m.proposeHonestly(honest...)
			require.Less(t, m.served(m.plan(t, strict.Rules{}), honest), 50, "by the rules of go-spacemesh")

			plan := m.plan(t, strictRules)
			require.Equal(t, len(honest), m.served(plan, honest))
			require.Equal(t, attack.hash == agreedHash, plan.Optimistic)
			wanted := blockTxs // the share that the others leave is not wasted, and the limit does not wrap
			if plan.Optimistic {
				wanted = min(len(m.txs), wire.MaxProposalTxs)
			}
			require.Len(t, plan.Txs, wanted)
		})
	}
}

func TestShares_TenthOfTheWeightGetsATenthOfAFullBlock(t *testing.T) {
	const tenth = layerWeight / 10
	for name, attack := range map[string]func(m *market, honest []wire.TransactionID){
		"one identity": func(m *market, _ []wire.TransactionID) {
			m.propose(tenth, agreedHash, m.pay(50, 100, 1)...)
		},
		"many identities": func(m *market, _ []wire.TransactionID) {
			const identities = 2300
			for range identities {
				m.propose(tenth/identities, agreedHash, m.pay(1, 3, 1)...)
			}
		},
		"copies of honest payments": func(m *market, honest []wire.TransactionID) {
			m.propose(tenth, agreedHash, slices.Concat(honest[:100], m.pay(50, 100, 1))...)
		},
		"large transactions in the places of small ones": func(m *market, _ []wire.TransactionID) {
			var small, large []wire.TransactionID
			for range 1000 {
				payer := m.newPayer()
				large = append(large, m.sign(payer, 0, 10*spendGas, 1))
				small = append(small, m.sign(payer, 1, spendGas, 1))
			}
			m.propose(tenth, agreedHash, slices.Concat(small, large)...)
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMarket()
			honest := m.pay(blockTxs, 1, 1000)
			attack(m, honest)
			m.proposeHonestly(honest...)
			require.GreaterOrEqual(t, m.served(m.plan(t, strictRules), honest), blockTxs*88/100)
		})
	}
}

// An attacker has the others propose transactions with high prices. Its own proposal has cheap ones in their places.
func TestShares_NoncesThatTheOthersSkipAreLeftOut(t *testing.T) {
	m := newMarket()
	payer := m.newPayer()
	var cheap, offered []wire.TransactionID
	for nonce := range uint64(mempool.MaxNonces) {
		cheap = append(cheap, m.sign(payer, nonce, spendGas, 1))
		offered = append(offered, m.sign(payer, mempool.MaxNonces+nonce, spendGas, 1000))
	}
	rival := m.sign(payer, mempool.MaxNonces, spendGas, 1001) // it would move all coins away
	m.propose(layerWeight/10, agreedHash, append(cheap, rival)...)
	m.proposeHonestly(offered...)
	require.Equal(t, offered, m.plan(t, strictRules).Txs)
}

// A nonce that is executed voids the lower ones.
func TestShares_ListingALaterNonceVoidsNoPayment(t *testing.T) {
	m := newMarket()
	payments := m.pay(1, 3, 1000)
	m.propose(layerWeight/9, falseHash, payments[2])
	m.proposeHonestly(slices.Concat(m.pay(blockTxs, 1, 2000), payments)...)
	plan := m.plan(t, strictRules)
	require.Contains(t, plan.Txs, payments[0])
	require.NotContains(t, plan.Txs, payments[2])
}

func TestShares_PayerEndsAtATransactionThatDoesNotFit(t *testing.T) {
	m := newMarket()
	payer := m.newPayer()
	other := m.pay(1, 1, 1)
	m.propose(1, wire.Hash32{}, m.sign(payer, 0, blockGas+1, 1), m.sign(payer, 1, spendGas, 1), other[0])
	require.Equal(t, other, m.plan(t, strictRules).Txs)
}

func TestShares_BlockDependsOnlyOnTheProposals(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	m := newMarket()
	all := m.pay(40, 5, 1)
	for _, id := range all[:50] {
		header := m.txs[id].Header
		all = append(all, m.sign(header.Principal, header.Nonce, spendGas, 1))
	}
	for range 30 {
		random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
		m.propose(1+random.Uint64N(2), wire.Hash32{}, slices.Clone(all[:150])...)
	}
	first := m.plan(t, strictRules).Txs
	require.Greater(t, len(first), 150)

	slices.Reverse(m.candidates)
	for id, tx := range m.txs {
		tx.Applied = random.IntN(2) == 0
		tx.Received = random.Int64()
		m.txs[id] = tx
	}
	require.Equal(t, first, m.plan(t, strictRules).Txs)
}
