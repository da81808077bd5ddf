package contract

import (
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Sign requests signatures of identities from the activation that holds them; activation's leases
// have its name. A repeat is harmless: the guard returns the same signature for the same bytes.
func Sign(replica string) Endpoint[SignRequest, SignReply] {
	return Endpoint[SignRequest, SignReply]{
		subject: "activation.sign." + replica, owner: ActivationService, urgent: true,
		Request: message[SignRequest](), Reply: message[SignReply](),
	}
}

// Witness has the guard compare signatures of local identities with its records. One that it did not make halts its
// identity; an invalid one is ignored. A repeat changes nothing.
func Witness() Endpoint[WitnessRequest, None] {
	return Endpoint[WitnessRequest, None]{
		subject: "activation.witness", owner: ActivationService,
		Request: message[WitnessRequest](), Reply: message[None](),
	}
}

// ReportMalfeasance has activation validate, store and publish a proof that consensus made. A
// repeat finds the identity malicious.
func ReportMalfeasance() Endpoint[wire.MalfeasanceProof, validation.Result] {
	return Endpoint[wire.MalfeasanceProof, validation.Result]{
		subject: "activation.report_malfeasance", owner: ActivationService,
		Request: object[wire.MalfeasanceProof](), Reply: result(),
	}
}

// ProveVRF requests VRF proofs from the activation that holds the identities. A repeat returns the
// same bytes.
func ProveVRF(replica string) Endpoint[VRFRequest, VRFReply] {
	return Endpoint[VRFRequest, VRFReply]{
		subject: "activation.vrf." + replica, owner: ActivationService, urgent: true,
		Request: message[VRFRequest](), Reply: message[VRFReply](),
	}
}

// Work notifies the replicas of activation of tasks of a kind, best-effort. Each wakes the workers that wait at it.
func Work(kind string) Topic[None] {
	return Topic[None]{subject: "work." + kind, owner: ActivationService, Form: message[None]()}
}
