package beacon

import (
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Keys implements Verifier with real signatures.
type Keys struct{ Signatures signing.Signatures }

// VerifyVRF implements Verifier.
func (k Keys) VerifyVRF(id wire.NodeID, message []byte, proof wire.VrfSignature) bool {
	return vrf.Verify(id, message, proof)
}

// VerifyFirstVote implements Verifier.
func (k Keys) VerifyFirstVote(id wire.NodeID, body []byte, sig wire.EdSignature) bool {
	return k.Signatures.Verify(signing.BeaconFirst, id, body, sig)
}

// VerifyVote implements Verifier.
func (k Keys) VerifyVote(id wire.NodeID, body []byte, sig wire.EdSignature) bool {
	return k.Signatures.Verify(signing.BeaconFollowup, id, body, sig)
}
