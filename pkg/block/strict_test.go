package block_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/wire"
)

var strictRules = strict.Rules{From: 1, LayersPerEpoch: 4}

func TestGenerate_StrictMajorityCountsWeight(t *testing.T) {
	trueHash := wire.Hash32{1}
	candidates := []block.Candidate{
		{ATX: wire.ATXID{1}, Weight: 992, Slots: 600, Proofs: 50, MeshHash: trueHash, BaseHeight: 7},
		{ATX: wire.ATXID{2}, Weight: 8, Slots: 24_000, Proofs: 900, MeshHash: wire.Hash32{2}},
	}
	_, err := block.Generate(block.Params{Threshold: 90}, 9, candidates, trueHash, nil)
	require.ErrorIs(t, err, &block.RuleError{Rule: block.RuleMeshHash})

	plan, err := block.Generate(block.Params{Threshold: 90, Strict: strictRules}, 9, candidates, trueHash, nil)
	require.NoError(t, err)
	require.True(t, plan.Optimistic)
	require.Zero(t, plan.TickHeight)
}

func TestGenerate_BlockOfTooManyTransactionsCanBeEncoded(t *testing.T) {
	candidate := block.Candidate{Weight: 1, Slots: 1, Proofs: 1}
	for i := range wire.MaxProposalTxs + 1 {
		candidate.Txs = append(candidate.Txs, wire.TransactionID{byte(i), byte(i >> 8), byte(i >> 16)})
	}
	ofOwnAccount := func(id wire.TransactionID) (mempool.BlockTx, bool) {
		header := wire.TxHeader{Principal: wire.Address(id[:]), MaxGas: 7, GasPrice: 1}
		return mempool.BlockTx{Tx: mempool.Tx{ID: id, Header: header}}, true
	}
	plan, err := block.Generate(block.Params{GasLimit: 10}, 9, []block.Candidate{candidate}, wire.Hash32{},
		ofOwnAccount)
	require.NoError(t, err)
	_, err = codec.Encode(plan.Block())
	require.NoError(t, err)
}

func TestCertifier_StrictCountsAnIdentityOnce(t *testing.T) {
	const layer, seats = 9, 3
	id := wire.BlockID{1}
	for rules, certifies := range map[*strict.Rules]bool{{}: true, &strictRules: false} {
		params := block.CertifierParams{Threshold: 2 * seats, LayerBuffer: 2, Strict: *rules}
		certifier := block.NewCertifier(params, lenient{signed: true, eligible: true, beacon: true})
		_, err := certifier.Register(layer, id, noRows)
		require.NoError(t, err)
		certificate := &wire.Certificate{BlockID: id}
		var save *block.Save
		for nonce := range byte(2) {
			m := wire.CertifyMessage{CertifyContent: wire.CertifyContent{
				LayerID: layer, BlockID: id, EligibilityCnt: seats, Proof: wire.VrfSignature{79: nonce},
			}}
			certificate.Signatures = append(certificate.Signatures, m)
			_, save, err = certifier.OnMessage(codec.MustEncode(&m), layer, noRows)
			require.NoError(t, err)
		}
		require.Equal(t, certifies, save != nil, "by gossip")
		save, _ = certifier.OnCertificate(layer, certificate, noRows)
		require.Equal(t, certifies, save != nil, "from a peer")
	}
}
