package contract

import (
	"time"

	"github.com/smeshery/smeshery/pkg/layerclock"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// OperatorService is the Kubernetes operator, which is a program of its own.
const OperatorService = "operator"

// NamedIdentity is an identity with the name of its key file.
type NamedIdentity struct {
	Node wire.NodeID `json:"node"`
	Name string      `json:"name"`
}

// AdmitRequest requests that the node signs for an identity.
type AdmitRequest struct {
	NamedIdentity
	Options IdentityOptions `json:"options"`
	// Handover is required unless the node has the key, and the identity is not retired.
	Handover *Handover `json:"handover,omitempty"`
}

// Handover is a key, with its owner's statement that no other node signs with it (ADR 0025).
type Handover struct {
	// Ticket is that of AdmitReply.
	Ticket string `json:"ticket"`
	// Key is of keyfile.Seal, for AdmitReply.Recipient.
	Key []byte `json:"key"`
	// Records is the document of the identity's last export; optional.
	Records []byte `json:"records,omitempty"`
	// Complete states that the key signed nothing but what Records has. Otherwise all slots until
	// now are put in quarantine.
	Complete bool `json:"complete"`
}

// AdmitReply has either Admitted, or what a Handover needs.
type AdmitReply struct {
	Admitted bool `json:"admitted"`
	// Ticket is valid only on this node, and only until the identity is held or retired again.
	Ticket string `json:"ticket,omitempty"`
	// Recipient is a public key of this process.
	Recipient []byte `json:"recipient,omitempty"`
}

// AdmitIdentity has a replica load an identity's key, and stores its options. Send handovers to only
// one of the replicas that share a directory. Conflict: signing is suspended, or the name or the key
// is in use. A repeat changes nothing.
func AdmitIdentity(replica string) Endpoint[AdmitRequest, AdmitReply] {
	return Endpoint[AdmitRequest, AdmitReply]{
		subject: "activation.identity.admit." + replica, owner: ActivationService,
		Request: asJSON[AdmitRequest](1), Reply: asJSON[AdmitReply](1),
	}
}

// RetireReply has the records of a retired identity.
type RetireReply struct {
	// Records is a document of ExportIdentity that fits into a Secret: a quarantine replaces all slots
	// but those of ATXs.
	Records []byte `json:"records"`
	// Since is when signing ended.
	Since time.Time `json:"since"`
}

// RetireIdentity ends signing for an identity until its next handover or import. NotFound: the node
// has no such key of that name. Conflict: signing is suspended, so the records may be incomplete. A
// repeat returns the same.
func RetireIdentity(replica string) Endpoint[NamedIdentity, RetireReply] {
	return Endpoint[NamedIdentity, RetireReply]{
		subject: "activation.identity.retire." + replica, owner: ActivationService,
		Request: asJSON[NamedIdentity](1), Reply: asJSON[RetireReply](1),
	}
}

// NetworkReply has the parameters that are needed to plan volumes and proofs.
type NetworkReply struct {
	HRP            string             `json:"hrp"`
	LabelsPerUnit  uint64             `json:"labels_per_unit"`
	Clock          layerclock.Clock   `json:"clock"`
	LayersPerEpoch uint32             `json:"layers_per_epoch"`
	Poet           network.PoetParams `json:"poet"`
}

// Network returns parameters of the node's network, which do not change.
func Network() Endpoint[None, NetworkReply] {
	return Endpoint[None, NetworkReply]{
		subject: "activation.network", owner: ActivationService, Request: none(), Reply: asJSON[NetworkReply](1),
	}
}
