package intake

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// refusesNonce finds everything valid but the VRF nonce of one identity.
type refusesNonce struct {
	anything
	of wire.NodeID
}

func (r refusesNonce) Nonces(claims []post.NonceClaim) ([]bool, error) {
	return slicesx.Map(claims, func(c *post.NonceClaim) bool { return c.NodeID != r.of }), nil
}

// An invalid proof has its batch decoded and validated again, without a second verification of signatures.
func TestHandle_ForgedSignatureBesideAnInvalidProof(t *testing.T) {
	t.Parallel()
	database, c := storetest.DB(t, schema), newChain(3)
	items := epochs(t, database, c, 1)
	items[1].Blob[len(items[1].Blob)-1] ^= 1
	out, err := c.intake(t, database, refusesNonce{of: c.keys[0].NodeID()}).Handle(t.Context(), items, 10)
	require.NoError(t, err)
	require.Equal(t, atx.RuleVRFNonce, atx.RuleOf(out[0].Err))
	require.Equal(t, validation.Reject, out[1].Action)
	require.Equal(t, validation.Accept, out[2].Action)
	require.Equal(t, []int64{1}, texts[int64](t, database, "SELECT count(*) FROM atxs"))
}

func TestHandle_VerifiesAgainAfterAnInternalError(t *testing.T) {
	t.Parallel()
	database, c := storetest.DB(t, schema), newChain(1)
	items, in := epochs(t, database, c, 1), c.intake(t, database, broken{})
	out, err := in.Handle(t.Context(), items, 10)
	require.NoError(t, err)
	require.ErrorIs(t, out[0].Err, errBroken)
	in.verifier = anything{}
	out, err = in.Handle(t.Context(), items, 10)
	require.NoError(t, err)
	require.Equal(t, validation.Accept, out[0].Action, "%v", out[0].Err)
}

// The ATX is a second one of its epoch, so its validation reads the first and writes a proof.
func TestHandle_StoresNothingWhileATableFails(t *testing.T) {
	t.Parallel()
	url, c := storetest.URL(t, schema), newChain(1)
	database, admin := storetest.Open(t, url, "activation"), storetest.Open(t, url, "")
	items, in := epochs(t, database, c, 1), c.intake(t, database, anything{})
	_, err := in.Handle(t.Context(), items, 1)
	require.NoError(t, err)
	rival, before := []Item{c.twist(t, items[0], 1)}, texts[string](t, database, contents)
	for _, fault := range []storetest.Fault{
		storetest.Missing("activation.atx_blobs"), storetest.Missing("activation.locks"),
		storetest.Full("activation.atxs"), storetest.Full("activation.malicious"), storetest.Full("activation.outbox"),
	} {
		fault.During(t, admin, func() {
			out, err := in.Handle(t.Context(), rival, 1)
			require.Error(t, err, fault)
			require.Empty(t, out, fault)
		})
		require.Equal(t, before, texts[string](t, database, contents), fault)
	}
	_, err = in.Handle(t.Context(), rival, 1)
	require.NoError(t, err)
	require.Equal(t, []int64{1}, texts[int64](t, database, "SELECT count(*) FROM malicious"))
}

func TestVerifyChains_InternalErrorMarksNoATXInvalid(t *testing.T) {
	t.Parallel()
	database, c := storetest.DB(t, schema), newChain(1)
	in := c.intake(t, database, anything{})
	in.validity = atx.ValidityUnknown
	out, err := in.Handle(t.Context(), epochs(t, database, c, 1), 10)
	require.NoError(t, err)
	ids := []wire.ATXID{out[0].Effects.Row.ID}
	_, err = c.intake(t, database, broken{}).VerifyChains(t.Context(), ids, Trust{}, false)
	require.ErrorIs(t, err, errBroken)
	valid, err := in.VerifyChains(t.Context(), ids, Trust{}, false)
	require.NoError(t, err)
	require.Equal(t, []bool{true}, valid)
}

func TestHandle_ConflictWithAPrunedATXIsAccepted(t *testing.T) {
	t.Parallel()
	database, c := storetest.DB(t, schema), newChain(1)
	items, in := epochs(t, database, c, 1), c.intake(t, database, anything{})
	_, err := in.Handle(t.Context(), items, 10)
	require.NoError(t, err)
	_, err = database.Exec(t.Context(), "DELETE FROM atx_blobs")
	require.NoError(t, err)
	out, err := in.Handle(t.Context(), []Item{c.twist(t, items[0], 1)}, 10)
	require.NoError(t, err)
	require.Equal(t, validation.Accept, out[0].Action, out[0].Err)
}

// acceptsOneNonce refuses the VRF nonces of all other identities.
type acceptsOneNonce refusesNonce

func (r acceptsOneNonce) Nonces(claims []post.NonceClaim) ([]bool, error) {
	return slicesx.Map(claims, func(c *post.NonceClaim) bool { return c.NodeID == r.of }), nil
}

// The id of an ATX does not cover its signer.
func TestHandle_CopiesWithOtherSignersFailNoBatch(t *testing.T) {
	t.Parallel()
	database, c := storetest.DB(t, schema), newChain(2*maxPasses)
	items := epochs(t, database, c, 1)
	m, err := atx.Decode(items[1].Blob, nil)
	require.NoError(t, err)
	for i := 1; i < len(items); i++ {
		m.V1.SmesherID = c.keys[i].NodeID()
		m.V1.Signature, err = c.keys[i].Sign(c.prefix, signing.SignATXv1{ATX: m.V1})
		require.NoError(t, err)
		items[i].Blob, items[i].Source = codec.MustEncode(m.V1), atx.Source{}
	}
	out, err := c.intake(t, database, acceptsOneNonce{of: c.keys[0].NodeID()}).Handle(t.Context(), items, 10)
	require.NoError(t, err)
	require.Equal(t, validation.Accept, out[0].Action)
	require.Equal(t, atx.RuleVRFNonce, atx.RuleOf(out[len(out)-1].Err))
}
