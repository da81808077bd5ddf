package malfeasance

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// The proofs in the vectors of encodings are valid, if they have a PoST proof.
func TestEncodedProofs_Vectors(t *testing.T) {
	type proofCase struct {
		Type       string      `json:"type"`
		Encoded    vectors.Hex `json:"encoded"`
		Gossip     vectors.Hex `json:"gossip_encoded"`
		Malicious  vectors.Hex `json:"malicious_id"`
		Signatures []struct {
			Prefix vectors.Hex `json:"prefix"`
		} `json:"signatures"`
	}
	vectors.Run(t, "types/malfeasance", func(t *testing.T, c proofCase) {
		if c.Type == "MalfeasanceGossip" { // with the deprecated eligibility
			out := new(Validator).ValidateGossip(c.Encoded, false)
			require.Equal(t, validation.Reject, out.Action)
			require.Equal(t, RuleEligibility, RuleOf(out.Err))
			return
		}
		id := wire.NodeID(c.Malicious)
		r := &memReader{known: []wire.NodeID{id}, indexInvalid: true}
		v := &Validator{Reader: r, Posts: r}
		if len(c.Signatures) > 0 {
			v.Verifier = signing.NewVerifier(c.Signatures[0].Prefix)
		}
		var p wire.MalfeasanceProof
		require.NoError(t, codec.Decode(c.Encoded, &p))
		for _, out := range []Outcome{v.ValidateSync(c.Encoded, id), v.ValidateGossip(c.Gossip, false)} {
			if lacksPost(&p) {
				require.Equal(t, validation.Reject, out.Action)
				require.Equal(t, RuleNoPost, RuleOf(out.Err))
				continue
			}
			require.NoError(t, out.Err)
			require.Equal(t, validation.Accept, out.Action)
			require.Equal(t, &Effects{NodeID: id, Store: []byte(c.Encoded), Notify: true}, out.Effects)
		}
	})
}

// lacksPost reports whether a proof about a PoST has none (spec 01 §26.9).
func lacksPost(p *wire.MalfeasanceProof) bool {
	data, ok := p.Data.(*wire.InvalidPostIndexProof)
	return ok && (data.Atx.NIPost == nil || data.Atx.NIPost.Post == nil || data.Atx.NIPost.PostMetadata == nil)
}

func TestEncodedDoubleMarriages_Vectors(t *testing.T) {
	type marryCase struct {
		Encoded   vectors.Hex `json:"encoded"`
		Prefix    vectors.Hex `json:"prefix"`
		Valid     bool        `json:"valid"`
		Error     string      `json:"error"`
		Malicious vectors.Hex `json:"malicious_id"`
	}
	rules := map[string]Rule{
		"": "", "same_atx_id": RuleSameATX, "atx_signature": RuleATXSignature,
		"certificate_signature": RuleCertificateSignature, "marriage_proof": RuleMarriageProof,
		"certificate_proof": RuleCertificateProof,
	}
	vectors.Run(t, "types/malfeasance_v2", func(t *testing.T, c marryCase) {
		var p wire.ProofDoubleMarry
		require.NoError(t, codec.Decode(c.Encoded, &p))
		id, err := VerifyDoubleMarry(signing.NewVerifier(c.Prefix), &p)
		require.Contains(t, rules, c.Error)
		require.Equal(t, rules[c.Error], RuleOf(err))
		require.Equal(t, c.Valid, err == nil)
		if c.Valid {
			require.Equal(t, wire.NodeID(c.Malicious), id)
		}
	})
}
