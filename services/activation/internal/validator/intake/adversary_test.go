package intake

import (
	"crypto/ed25519"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// accusation returns a proof that the ATX of a key has an invalid PoST proof.
func (c *chain) accusation(seed [32]byte) ProofItem {
	key := ed25519.NewKeyFromSeed(seed[:])
	a := wire.ActivationTxV1{SmesherID: wire.NodeID(key.Public().(ed25519.PublicKey))}
	a.CommitmentATXID = &c.params.Golden
	a.NIPost = &wire.NIPostV1{Post: new(wire.PostV1), PostMetadata: new(wire.PostMetadataV1)}
	signed := slices.Concat(c.prefix, []byte{byte(signing.ATX)}, a.SignedBytes())
	a.Signature = wire.EdSignature(ed25519.Sign(key, signed))
	proof := wire.MalfeasanceProof{Type: wire.InvalidPostIndex, Data: &wire.InvalidPostIndexProof{Atx: a}}
	return ProofItem{Body: codec.MustEncode(&wire.MalfeasanceGossip{MalfeasanceProof: proof})}
}

func TestMalfeasance_ProofAgainstAnUnknownKeyWaitsForItsATX(t *testing.T) {
	t.Parallel()
	database := storetest.DB(t, schema)
	c := newChain(2)
	in := c.intake(t, database, anything{})
	floods := 0
	in.onAccusationFlood = func(wire.NodeID) { floods++ }
	accuse := func(seed [32]byte) {
		out, err := in.Malfeasance(t.Context(), index(false), []ProofItem{c.accusation(seed)})
		require.NoError(t, err)
		require.Equal(t, validation.Accept, out[0].Action, out[0].Err)
	}
	malicious := func() []string { return texts[string](t, database, "SELECT encode(node_id, 'hex') FROM malicious") }
	evicted := [32]byte{0}
	cached := [32]byte{1}

	accuse(evicted)
	for i := range MaxAccusations - 1 {
		accuse([32]byte{byte(i), byte(i >> 8), 0xee})
	}
	accuse(cached)
	require.Empty(t, malicious())
	require.Equal(t, 1, floods)

	_, err := in.Handle(t.Context(), epochs(t, database, c, 1), 1)
	require.NoError(t, err)
	require.Equal(t, []string{c.keys[1].NodeID().String()}, malicious())
	accuse(evicted) // as by the next list of a peer
	require.Len(t, malicious(), 2)
}

func TestPoets_OnlyClaimedProofsOutlastAFlood(t *testing.T) {
	t.Parallel()
	database := storetest.DB(t, schema)
	c := newChain(1)
	in := c.intake(t, database, anything{})
	fetch := func(proof db.PoetProof) {
		require.NoError(t, db.StoreFetchedPoets(t.Context(), database, []db.PoetProof{proof}))
	}
	handle := func(items []Item) atx.Outcome {
		out, err := in.Handle(t.Context(), items, 9)
		require.NoError(t, err)
		return out[0]
	}
	claimed, firstATXs := c.next(t)
	fetch(claimed)
	require.Equal(t, validation.Accept, handle(firstATXs).Action)
	local := db.PoetProof{Ref: wire.PoetProofRef{1}, Bytes: []byte{1}}
	fetch(local)
	require.NoError(t, db.StorePoets(t.Context(), database, []db.PoetProof{local}))
	evicted, secondATXs := c.next(t)
	fetch(evicted)

	const junkBytes = db.MaxUnclaimedBytes / 8
	for i := range byte(12) {
		fetch(db.PoetProof{Ref: wire.PoetProofRef{2, i}, Bytes: make([]byte, junkBytes)})
	}
	require.Equal(t, []int{8}, texts[int](t, database, "SELECT count(*) FROM poet_proofs WHERE length(blob) > 1"))
	require.NoError(t, db.ClaimPoets(t.Context(), database, []wire.PoetProofRef{claimed.Ref, local.Ref}))
	require.ErrorIs(t, db.ClaimPoets(t.Context(), database, []wire.PoetProofRef{evicted.Ref}), db.ErrPoetEvicted)

	require.ErrorIs(t, handle(secondATXs).Err, atx.ErrMissing)
	fetch(evicted)
	require.Equal(t, validation.Accept, handle(secondATXs).Action)
}

func TestPoets_ConcurrentFloodsNeverExceedTheLimit(t *testing.T) {
	t.Parallel()
	database := storetest.DB(t, schema)
	junk := make([]byte, db.MaxUnclaimedBytes/8)
	results := make(chan error, 12)
	for i := range cap(results) {
		proof := db.PoetProof{Ref: wire.PoetProofRef{byte(i)}, Bytes: junk}
		go func() { results <- db.StoreFetchedPoets(t.Context(), database, []db.PoetProof{proof}) }()
	}
	stored := func() int { return texts[int](t, database, "SELECT count(*) FROM poet_proofs")[0] }
	for len(results) < cap(results) {
		require.LessOrEqual(t, stored(), 8)
	}
	for range cap(results) {
		require.NoError(t, <-results)
	}
	require.Equal(t, 8, stored())
}
