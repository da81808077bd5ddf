package block_test

import (
	"errors"
	"math/big"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

var noTxs block.Txs = func(wire.TransactionID) (mempool.BlockTx, bool) { return mempool.BlockTx{}, false }

func TestGenerate_RewardIsInLowestTerms(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		weight, slots := rapid.Uint64().Draw(t, "weight"), rapid.Uint32Range(1, 1<<20).Draw(t, "slots")
		proofs := rapid.IntRange(1, 25_000).Draw(t, "proofs")
		plan, err := block.Generate(block.Params{Threshold: 90}, 1, []block.Candidate{
			{Weight: weight, Slots: slots, Proofs: proofs},
		}, wire.Hash32{}, noTxs)
		require.NoError(t, err)
		want := new(big.Rat).SetFrac(new(big.Int).SetUint64(weight), big.NewInt(int64(slots)))
		want.Mul(want, big.NewRat(int64(proofs), 1))
		num := new(big.Int).And(want.Num(), new(big.Int).SetUint64(1<<64-1))
		require.Equal(t, wire.RatNum{Num: num.Uint64(), Denom: want.Denom().Uint64()}, plan.Rewards[0].Weight)
	})
}

func TestGenerate_ProposalWithoutSlots(t *testing.T) {
	_, err := block.Generate(block.Params{}, 1, []block.Candidate{{Weight: 1, Proofs: 1}}, wire.Hash32{}, noTxs)
	require.ErrorIs(t, err, &block.RuleError{Rule: block.RuleNoSlots})
}

func TestGenerate_ZeroMeshHashNeverWins(t *testing.T) {
	c := []block.Candidate{
		{Weight: 1, Slots: 1, Proofs: 99}, {
			ID: wire.ProposalID{1}, ATX: wire.ATXID{1}, Slots: 1, Proofs: 1, MeshHash: wire.Hash32{1},
		},
	}
	plan, err := block.Generate(block.Params{Threshold: 90}, 1, c, wire.Hash32{2}, noTxs)
	require.NoError(t, err)
	require.False(t, plan.Optimistic)
}

func TestGenerate_MajorityIsNinetyPercent(t *testing.T) {
	for proofs, optimistic := range map[int]bool{89: false, 90: true} {
		c := []block.Candidate{
			{Slots: 1, Proofs: proofs, MeshHash: wire.Hash32{1}},
			{ID: wire.ProposalID{1}, ATX: wire.ATXID{1}, Slots: 1, Proofs: 100 - proofs},
		}
		plan, err := block.Generate(block.Params{Threshold: 90}, 1, c, wire.Hash32{1}, noTxs)
		require.NoError(t, err)
		require.Equal(t, optimistic, plan.Optimistic, "%d of 100", proofs)
	}
}

func message(node byte, layer wire.LayerID, id wire.BlockID, count uint16) []byte {
	m := wire.CertifyMessage{
		CertifyContent: wire.CertifyContent{LayerID: layer, BlockID: id, EligibilityCnt: count},
		SmesherID:      wire.NodeID{node},
	}
	return codec.MustEncode(&m)
}

// lenient accepts any signature.
type lenient struct{ signed, eligible, beacon bool }

func (l lenient) BeaconKnown(wire.LayerID) bool               { return l.beacon }
func (l lenient) Signed(*wire.CertifyMessage) bool            { return l.signed }
func (l lenient) Eligible(*wire.CertifyMessage) (bool, error) { return l.eligible, nil }
func noRows(wire.LayerID) ([]block.Row, error)                { return nil, nil }

func newCertifier(j lenient) *block.Certifier {
	return block.NewCertifier(block.CertifierParams{
		EffectiveGenesis: 7, Threshold: 6, LayerBuffer: 2, LayersToKeep: 4,
	}, j)
}

func TestCertifier_ValidatesMessages(t *testing.T) {
	good := lenient{true, true, true}
	m := message(1, 30, wire.BlockID{1}, 3)
	for name, c := range map[string]struct {
		validator lenient
		raw       []byte
		current   wire.LayerID
		want      validation.Action
	}{
		"good":                {good, m, 30, validation.Accept},
		"trailing byte":       {good, append(m[:len(m):len(m)], 0), 30, validation.Reject},
		"empty":               {good, nil, 30, validation.Reject},
		"beacon unknown":      {lenient{true, true, false}, m, 30, validation.Ignore},
		"as early as allowed": {good, m, 28, validation.Accept},
		"too early":           {good, m, 27, validation.Ignore},
		"as late as allowed":  {good, m, 33, validation.Accept},
		"too late":            {good, m, 34, validation.Ignore},
		"first layers":        {good, message(1, 7, wire.BlockID{}, 1), 3, validation.Ignore},
		"bad signature":       {lenient{false, true, true}, m, 30, validation.Reject},
		"not eligible":        {lenient{true, false, true}, m, 30, validation.Ignore},
	} {
		got, save, _ := newCertifier(c.validator).OnMessage(c.raw, c.current, noRows)
		require.Equal(t, c.want, got, name)
		require.Nil(t, save, name)
	}
}

func TestCertifier_CompletesCertificateOnce(t *testing.T) {
	c := newCertifier(lenient{true, true, true})
	for node := range byte(2) {
		_, save, err := c.OnMessage(message(node, 30, wire.BlockID{1}, 3), 30, noRows)
		require.NoError(t, err)
		require.Nil(t, save, "not registered")
	}
	save, err := c.Register(30, wire.BlockID{1}, noRows)
	require.NoError(t, err)
	require.Len(t, save.Certificate.Signatures, 2)
	save, err = c.Register(30, wire.BlockID{1}, noRows)
	require.NoError(t, err)
	require.Nil(t, save)
	// Later messages are relayed without validation.
	action, save, err := c.OnMessage(message(9, 30, wire.BlockID{1}, 3), 30, noRows)
	require.NoError(t, err)
	require.Equal(t, validation.Accept, action)
	require.Nil(t, save)
}

func TestCertifier_RetriesAfterFailedRead(t *testing.T) {
	c := newCertifier(lenient{true, true, true})
	broken := errors.New("disk failure")
	_, _, err := c.OnMessage(message(1, 30, wire.BlockID{1}, 6), 30, noRows)
	require.NoError(t, err)
	_, err = c.Register(30, wire.BlockID{1}, func(wire.LayerID) ([]block.Row, error) { return nil, broken })
	require.ErrorIs(t, err, broken)
	save, err := c.Register(30, wire.BlockID{1}, noRows)
	require.NoError(t, err)
	require.NotNil(t, save)
}

func TestCertifier_RetriesAfterFailedWrite(t *testing.T) {
	c := newCertifier(lenient{true, true, true})
	_, _, err := c.OnMessage(message(1, 30, wire.BlockID{1}, 6), 30, noRows)
	require.NoError(t, err)
	first, err := c.Register(30, wire.BlockID{1}, noRows)
	require.NoError(t, err)
	c.Unsaved(first)
	_, again, err := c.OnMessage(message(2, 30, wire.BlockID{1}, 1), 30, noRows)
	require.NoError(t, err)
	require.NotNil(t, again)
	require.Len(t, again.Certificate.Signatures, 2)
}

// unreachable cannot read the committee.
type unreachable struct{ lenient }

func (unreachable) Eligible(*wire.CertifyMessage) (bool, error) { return false, errUnreachable }

var errUnreachable = errors.New("database is not available")

// A message is not refused because the node could not look its committee up.
func TestCertifier_CommitteeUnreadable(t *testing.T) {
	c := block.NewCertifier(block.CertifierParams{Threshold: 1, LayerBuffer: 2, LayersToKeep: 4},
		unreachable{lenient{true, true, true}})
	action, _, err := c.OnMessage(message(1, 30, wire.BlockID{1}, 6), 30, noRows)
	require.ErrorIs(t, err, errUnreachable)
	require.Equal(t, validation.Ignore, action)
	certificate := wire.Certificate{BlockID: wire.BlockID{1}, Signatures: make([]wire.CertifyMessage, 1)}
	_, err = c.OnCertificate(30, &certificate, noRows)
	require.ErrorIs(t, err, errUnreachable)
}

func TestCertifier_CountsWrap(t *testing.T) {
	c := newCertifier(lenient{true, true, true})
	certificate := wire.Certificate{BlockID: wire.BlockID{1}, Signatures: make([]wire.CertifyMessage, 2)}
	certificate.Signatures[0].EligibilityCnt, certificate.Signatures[1].EligibilityCnt = 1<<16-1, 3
	_, err := c.OnCertificate(30, &certificate, noRows)
	require.ErrorIs(t, err, &block.RuleError{Rule: block.RuleInvalidCertificate})
}

// TestCertifier_BoundsBlocksPerSmesher: an eligible smesher certifies an unlimited number of
// blocks.
func TestCertifier_BoundsBlocksPerSmesher(t *testing.T) {
	c := newCertifier(lenient{true, true, true})
	for i := range 100 {
		action, _, err := c.OnMessage(message(1, 30, wire.BlockID{byte(i)}, 1), 30, noRows)
		require.NoError(t, err)
		require.Equal(t, validation.Accept, action)
	}
	for i := range 100 {
		save, err := c.Register(30, wire.BlockID{byte(i)}, noRows)
		require.NoError(t, err)
		require.Nil(t, save)
	}
	c.OnLayer(35)
	action, save, err := c.OnMessage(message(1, 34, wire.BlockID{1}, 6), 35, noRows)
	require.NoError(t, err)
	require.Equal(t, validation.Accept, action)
	require.Nil(t, save)
}

func TestAdoptsAfter_HdistOrGenesis(t *testing.T) {
	require.Equal(t, wire.LayerID(20), block.AdoptsAfter(30, 7, 10))
	require.Equal(t, wire.LayerID(7), block.AdoptsAfter(12, 7, 10))
	require.Equal(t, wire.LayerID(7), block.AdoptsAfter(9, 7, 10))
}

func FuzzRead(f *testing.F) {
	plan, err := block.Generate(block.Params{Threshold: 90}, 9, []block.Candidate{{Weight: 7, Slots: 3, Proofs: 2}},
		wire.Hash32{}, noTxs)
	require.NoError(f, err)
	b := plan.Executed([]wire.TransactionID{{1}, {2}})
	id := b.ID()
	f.Add(codec.MustEncode(b), id[:])
	b.TxIDs[1] = b.TxIDs[0]
	f.Add(codec.MustEncode(b), []byte{})
	f.Fuzz(func(t *testing.T, raw, want []byte) {
		var id wire.BlockID
		copy(id[:], want)
		if len(want) == 0 {
			sum := wire.Sum(raw)
			id = wire.BlockID(sum.Truncate())
		}
		b, err := block.Read(raw, id, 7)
		if err != nil {
			require.NotEmpty(t, class(err))
			return
		}
		require.Equal(t, id, b.ID())
		require.NoError(t, block.CheckRewards(b.Rewards))
	})
}

func FuzzOnMessage(f *testing.F) {
	f.Add(message(1, 30, wire.BlockID{1}, 3), uint32(30))
	f.Fuzz(func(t *testing.T, raw []byte, current uint32) {
		c := newCertifier(lenient{true, true, true})
		action, save, _ := c.OnMessage(raw, wire.LayerID(current), noRows)
		require.NotEqual(t, validation.Unknown, action)
		require.Nil(t, save)
		c.OnLayer(wire.LayerID(current))
	})
}

func BenchmarkGenerate(b *testing.B) {
	var candidates []block.Candidate
	txs := make(map[wire.TransactionID]mempool.BlockTx)
	for i := range 50 {
		c := block.Candidate{
			ID: wire.ProposalID{byte(i)}, ATX: wire.ATXID{byte(i)}, Weight: 1000, Slots: 7,
			Proofs: 1, MeshHash: wire.Hash32{byte(i)},
		}
		for j := range 700 {
			id := wire.TransactionID(wire.Sum([]byte{byte((i*100 + j) >> 8), byte(i*100 + j)}))
			txs[id] = mempool.BlockTx{Tx: mempool.Tx{ID: id, Header: wire.TxHeader{
				Principal: wire.Address{id[0], id[1]}, Nonce: uint64(id[2] % 8), MaxGas: 100, GasPrice: 1,
			}}}
			c.Txs = append(c.Txs, id)
		}
		candidates = append(candidates, c)
	}
	lookup := func(id wire.TransactionID) (mempool.BlockTx, bool) {
		tx, ok := txs[id]
		return tx, ok
	}
	b.ReportAllocs()
	for b.Loop() {
		if _, err := block.Generate(block.Params{GasLimit: 100_107_000, Threshold: 90}, 1, candidates, wire.Hash32{},
			lookup); err != nil {
			b.Fatal(err)
		}
	}
}

func TestCertifier_CollectsNoMessagesWithoutSeats(t *testing.T) {
	c := newCertifier(lenient{true, true, true})
	for node, count := range []uint16{0, 0, 6} {
		_, _, err := c.OnMessage(message(byte(node), 30, wire.BlockID{1}, count), 30, noRows)
		require.NoError(t, err)
	}
	save, err := c.Register(30, wire.BlockID{1}, noRows)
	require.NoError(t, err)
	require.Len(t, save.Certificate.Signatures, 1)
}

func TestPertinent_RetainsWhatGossipCanDeliver(t *testing.T) {
	var first, resigned, otherLayer, otherBlock wire.CertifyMessage
	resigned.Signature[0], otherLayer.LayerID, otherBlock.BlockID[0] = 1, 1, 1
	c := wire.Certificate{Signatures: []wire.CertifyMessage{otherLayer, first, first, otherBlock, resigned}}
	require.Equal(t, []wire.CertifyMessage{first, resigned}, block.Pertinent(&c, 0))
	for range 100 {
		resigned.Signature[0]++
		c.Signatures = append(c.Signatures, resigned)
	}
	require.Len(t, block.Pertinent(&c, 0), 8, "one seat must not make a certificate")
}
