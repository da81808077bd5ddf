package contract

import (
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SignItem is a request for one signature. The guard decodes Body as the domain requires, and
// rejects what has no slot.
type SignItem struct {
	NodeID wire.NodeID
	// Domain is the signature domain of spec 01 §18.2.
	Domain uint8
	// Body is exactly the bytes that are signed, without prefix and domain.
	Body []byte
}

// SignRequest requests many signatures at once, in one guard transaction.
type SignRequest struct {
	Items []SignItem
}

// SignOutcome is the outcome of one item.
type SignOutcome uint8

const (
	// SignUnknown: internal error; nothing is known to be signed. Retry.
	SignUnknown SignOutcome = iota
	// Signed: Signature holds it.
	Signed
	// SignRefused: the slot was signed with other bytes, or the domain is not accepted.
	SignRefused
	// SignNotHeld: this activation does not hold the identity now.
	SignNotHeld
)

// SignResult is the result of the item at the same index.
type SignResult struct {
	Outcome SignOutcome
	// Reason is why it was refused.
	Reason    string
	Signature wire.EdSignature
}

// SignReply has the results in the order of the request.
type SignReply struct {
	Results []SignResult
}

// maxSignBatch is how many signatures one request may have.
const maxSignBatch = 1 << 15

// Sign requests signatures of identities from the activation that holds them; activation's leases
// have its name. A repeat is harmless: the guard returns the same signature for the same bytes.
func Sign(replica string) Endpoint[SignRequest, SignReply] {
	return Endpoint[SignRequest, SignReply]{
		subject: "activation.sign." + replica, owner: ActivationService,
		Request: scale[SignRequest](), Reply: scale[SignReply](),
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

// VRFItem is a request for one VRF proof. It needs no slot: key and message determine the proof.
type VRFItem struct {
	NodeID  wire.NodeID
	Message []byte
}

// VRFRequest requests many proofs.
type VRFRequest struct {
	Items []VRFItem
}

// VRFResult is the result of the item at the same index.
type VRFResult struct {
	Outcome SignOutcome
	Proof   wire.VrfSignature
}

// VRFReply has the results in the order of the request.
type VRFReply struct {
	Results []VRFResult
}

// ProveVRF requests VRF proofs from the activation that holds the identities. A repeat returns the
// same bytes.
func ProveVRF(replica string) Endpoint[VRFRequest, VRFReply] {
	return Endpoint[VRFRequest, VRFReply]{
		subject: "activation.vrf." + replica, owner: ActivationService,
		Request: scale[VRFRequest](), Reply: scale[VRFReply](),
	}
}

// IdentitiesReply lists the identities that an activation holds now.
type IdentitiesReply struct {
	NodeIDs []wire.NodeID
}

// Identities returns the identities that an activation holds.
func Identities(replica string) Endpoint[None, IdentitiesReply] {
	return Endpoint[None, IdentitiesReply]{
		subject: "activation.identities." + replica, owner: ActivationService,
		Request: none(), Reply: scale[IdentitiesReply](),
	}
}

// Work notifies workers of tasks of a kind, best-effort: workers poll as well.
func Work(kind string) Topic[None] {
	return Topic[None]{subject: "work." + kind, owner: ActivationService, Form: none()}
}

// Serialize implements codec.Serializer.
func (i *SignItem) Serialize(c *codec.Coder) {
	c.Fixed(i.NodeID[:])
	c.U8(&i.Domain)
	c.Bytes(&i.Body, 4<<20)
}

// Serialize implements codec.Serializer.
func (r *SignRequest) Serialize(c *codec.Coder) { codec.List(c, &r.Items, maxSignBatch) }

// Serialize implements codec.Serializer.
func (r *SignResult) Serialize(c *codec.Coder) {
	o := uint8(r.Outcome)
	c.U8(&o)
	r.Outcome = SignOutcome(o)
	c.String(&r.Reason, 256)
	c.Fixed(r.Signature[:])
}

// Serialize implements codec.Serializer.
func (r *SignReply) Serialize(c *codec.Coder) { codec.List(c, &r.Results, maxSignBatch) }

// Serialize implements codec.Serializer.
func (i *VRFItem) Serialize(c *codec.Coder) {
	c.Fixed(i.NodeID[:])
	c.Bytes(&i.Message, 1<<16)
}

// Serialize implements codec.Serializer.
func (r *VRFRequest) Serialize(c *codec.Coder) { codec.List(c, &r.Items, maxSignBatch) }

// Serialize implements codec.Serializer.
func (r *VRFResult) Serialize(c *codec.Coder) {
	o := uint8(r.Outcome)
	c.U8(&o)
	r.Outcome = SignOutcome(o)
	c.Fixed(r.Proof[:])
}

// Serialize implements codec.Serializer.
func (r *VRFReply) Serialize(c *codec.Coder) { codec.List(c, &r.Results, maxSignBatch) }

// Serialize implements codec.Serializer.
func (r *IdentitiesReply) Serialize(c *codec.Coder) { codec.FixedList(c, &r.NodeIDs, 1<<20) }
