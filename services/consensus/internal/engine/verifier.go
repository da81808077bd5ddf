package engine

import (
	"github.com/smeshery/smeshery/pkg/beacon"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Verifier verifies the signatures and VRF proofs of messages. The nodes of a simulation share one, so
// that each is verified only once.
type Verifier interface {
	signing.Signatures
	VerifyVRF(id wire.NodeID, message []byte, proof wire.VrfSignature) bool
}

// keys is the Verifier of a node.
type keys struct{ signing.Verifier }

// VerifyVRF implements Verifier.
func (keys) VerifyVRF(id wire.NodeID, message []byte, proof wire.VrfSignature) bool {
	return vrf.Verify(id, message, proof)
}

// beaconKeys implements beacon.Verifier.
type beaconKeys struct {
	beacon.Keys
	proofs Verifier
}

// VerifyVRF implements beacon.Verifier.
func (k beaconKeys) VerifyVRF(id wire.NodeID, message []byte, proof wire.VrfSignature) bool {
	return k.proofs.VerifyVRF(id, message, proof)
}

// verifyVRF verifies a proof of a ballot or of a seat in a committee.
func (e *Engine) verifyVRF(node wire.NodeID, message []byte, proof wire.VrfSignature) bool {
	defer e.deps.Costs.VRF.Start()()
	return e.deps.Verifier.VerifyVRF(node, message, proof)
}
