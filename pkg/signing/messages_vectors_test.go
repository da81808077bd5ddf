package signing

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// signature is how a message of the vectors was signed.
type signature struct {
	Domain    Domain      `json:"domain"`
	Prefix    vectors.Hex `json:"prefix"`
	Seed      vectors.Hex `json:"seed"`
	PublicKey vectors.Hex `json:"public_key"`
	Signed    vectors.Hex `json:"signed_bytes"`
	Signature vectors.Hex `json:"signature"`
}

// check signs the request again, as a service does.
func (s *signature) check(t *testing.T, r Request) {
	t.Helper()
	require.Equal(t, s.Domain, r.domain())
	require.Equal(t, []byte(s.Signed), r.body())
	key := NewKey(s.Seed.Array32())
	require.Equal(t, wire.NodeID(s.PublicKey), key.NodeID())
	got, err := key.Sign(s.Prefix, r)
	require.NoError(t, err)
	require.Equal(t, wire.EdSignature(s.Signature), got)
	require.True(t, NewVerifier(s.Prefix).Verify(s.Domain, key.NodeID(), s.Signed, got))
}

type signedCase struct {
	Type      string      `json:"type"`
	Encoded   vectors.Hex `json:"encoded"`
	Signature *signature  `json:"signature_info"`
	Marriages []signature `json:"marriage_signatures"` // of the first certificates
	Ballot    struct {
		Signature *signature `json:"signature_info"`
	} `json:"ballot"`
}

// decoded reads the case's message into m.
func decoded[M codec.Serializer](t *testing.T, c *signedCase, m M) M {
	require.NoError(t, codec.Decode(c.Encoded, m))
	return m
}

// request returns the request for the message's signature.
func (c *signedCase) request(t *testing.T) Request {
	switch c.Type {
	case "ActivationTxV1":
		return SignATXv1{decoded(t, c, new(wire.ActivationTxV1))}
	case "ActivationTxV2":
		m := decoded(t, c, new(wire.ActivationTxV2))
		for i := range c.Marriages {
			c.Marriages[i].check(t, SignMarriage{Publisher: m.SmesherID})
			require.Equal(t, wire.EdSignature(c.Marriages[i].Signature), m.Marriages[i].Signature)
		}
		return SignATXv2{m}
	case "Ballot":
		m := decoded(t, c, new(wire.Ballot))
		return SignBallot{wire.BallotMetadata{Layer: m.Layer, MsgHash: m.Hash()}}
	case "Proposal":
		m := decoded(t, c, new(wire.Proposal))
		c.Ballot.Signature.check(t, SignBallot{wire.BallotMetadata{Layer: m.Layer, MsgHash: m.Hash()}})
		return SignProposal{wire.BallotMetadata{Layer: m.Layer, MsgHash: m.InnerHash()}}
	case "CertifyMessage":
		return SignCertify{decoded(t, c, new(wire.CertifyMessage)).CertifyContent}
	case "beacon.FirstVotingMessage":
		return SignBeaconFirst{decoded(t, c, new(wire.FirstVotingMessage)).FirstVotingMessageBody}
	case "beacon.FollowingVotingMessage":
		return SignBeaconFollowup{decoded(t, c, new(wire.FollowingVotingMessage)).FollowingVotingMessageBody}
	case "hare3.Message", "hare4.Message":
		m, err := wire.DecodeHare(c.Encoded, c.Type == "hare4.Message")
		require.NoError(t, err)
		return SignHare{m.Body.Metadata()}
	}
	t.Fatalf("type %s has no request", c.Type)
	return nil
}

func TestSignedMessages_Vectors(t *testing.T) {
	for _, name := range []string{"atx_v1", "atx_v2", "ballot", "proposal", "certificate", "beacon", "hare"} {
		vectors.Run(t, "types/"+name, func(t *testing.T, c signedCase) {
			if c.Signature != nil {
				c.Signature.check(t, c.request(t))
			}
		})
	}
}

// The parts of malfeasance proofs are signed like the messages they come from.
func TestSignaturesInProofs_Vectors(t *testing.T) {
	vectors.Run(t, "types/malfeasance", func(t *testing.T, c struct {
		Signatures []signature `json:"signatures"`
	}) {
		for i := range c.Signatures {
			s := &c.Signatures[i]
			s.check(t, fixedRequest{s.Domain, s.Signed})
		}
	})
}
