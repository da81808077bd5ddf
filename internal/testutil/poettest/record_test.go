package poettest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

func FuzzRecords(f *testing.F) {
	proof := wire.PoetProof{LeafCount: 9}
	proof.Root, proof.ProvenLeaves, proof.ProofNodes = make([]byte, 32), [][]byte{{1}}, [][]byte{{2}, {3}}
	record := ProofRecord{Proof: proof, Members: [][]byte{{1}, {}}, Round: "7"}
	f.Add(record.Encode())
	state := RoundState{ExecutionStarted: "2024-10-18T10:00:00+02:00", Proof: &record.Proof.PoetMerkleProof}
	f.Add(state.Encode())
	f.Fuzz(func(t *testing.T, raw []byte) {
		if record, err := DecodeProofRecord(raw); err == nil {
			require.Equal(t, raw, record.Encode())
		}
		if state, err := DecodeRoundState(raw); err == nil {
			again, err := DecodeRoundState(state.Encode())
			require.NoError(t, err)
			require.Equal(t, state, again)
		}
	})
}
