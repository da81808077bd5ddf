package vrf

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// provenCase is a message that carries a proof, with the input of the proof.
type provenCase struct {
	Type     string         `json:"type"`
	Encoded  vectors.Hex    `json:"encoded"`
	Input    vectors.Hex    `json:"vrf_message"`
	Seed     vectors.Hex    `json:"seed"`
	Nonce    vectors.Uint64 `json:"vrf_nonce"`
	Proposal vectors.Hex    `json:"proposal"`
	Coin     *uint8         `json:"coin_bit"`
	Signer   *struct {
		Seed vectors.Hex `json:"seed"`
	} `json:"signature_info"`
}

// proven returns the VRF input and the proof in the message. The beacon is not in the
// message; it is copied from the expected input.
func (c *provenCase) proven(t *testing.T) ([]byte, wire.VrfSignature) {
	var hare HareMessage
	if c.Signer != nil {
		require.NoError(t, codec.Decode(c.Input, &hare))
	}
	switch c.Type {
	case "CertifyMessage":
		var m wire.CertifyMessage
		require.NoError(t, codec.Decode(c.Encoded, &m))
		return (&HareMessage{Beacon: hare.Beacon, Round: CertifyRound, Layer: m.LayerID}).Bytes(), m.Proof
	case "hare3.Message":
		m, err := wire.DecodeHare(c.Encoded, false)
		require.NoError(t, err)
		return (&HareMessage{Beacon: hare.Beacon, Round: m.Body.Absolute(), Layer: m.Body.Layer}).Bytes(),
			m.Body.Eligibility.Proof
	case "beacon.ProposalMessage":
		var m wire.BeaconProposalMessage
		require.NoError(t, codec.Decode(c.Encoded, &m))
		require.Equal(t, wire.BeaconProposal(c.Proposal), m.Proposal())
		return (&BeaconMessage{Nonce: uint64(c.Nonce), Epoch: m.EpochID}).Bytes(), m.VRFSignature
	case "weakcoin.Message":
		var m wire.WeakCoinMessage
		require.NoError(t, codec.Decode(c.Encoded, &m))
		require.Equal(t, *c.Coin, LSB(m.VRFSignature))
		return (&WeakCoinMessage{Nonce: uint64(c.Nonce), Epoch: m.Epoch, Round: m.Round, Unit: m.Unit}).Bytes(),
			m.VRFSignature
	}
	t.Fatalf("unknown type %s", c.Type)
	return nil, wire.VrfSignature{}
}

func TestProvenMessages_Vectors(t *testing.T) {
	for _, name := range []string{"types/hare", "types/certificate", "types/beacon"} {
		vectors.Run(t, name, func(t *testing.T, c provenCase) {
			if c.Input == nil {
				return
			}
			input, proof := c.proven(t)
			require.Equal(t, []byte(c.Input), input)
			if c.Signer != nil {
				c.Seed = c.Signer.Seed
			}
			seed := c.Seed.Array32()
			require.Equal(t, proof, Prove(seed, input))
			require.True(t, Verify(signing.NewKey(seed).NodeID(), input, proof))
		})
	}
}
