package malfeasance

import (
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Effects are the consequences of a new valid proof.
type Effects struct {
	NodeID wire.NodeID
	// Store is the encoded proof to store; nil if this node created the proof and has
	// already stored it.
	Store []byte
	// Notify: tortoise, cache and users must be notified that the identity is malicious.
	Notify bool
}

// Outcome is the result of validating a proof. Effects are committed even with Reject:
// if a peer responds with a valid proof against another identity than requested, the
// response is rejected, but the proof is stored (spec 04 §15.3).
type Outcome struct {
	Action  validation.Action
	Err     error
	Effects *Effects
}

// ValidateGossip validates a message of the gossip topic. local means that this node
// published it, after it stored the proof.
func (v *Validator) ValidateGossip(message []byte, local bool) Outcome {
	var g wire.MalfeasanceGossip
	if err := codec.Decode(message, &g); err != nil {
		return refused(violation(RuleMalformed, "%v", err))
	}
	if g.Eligibility != nil {
		return refused(violation(RuleEligibility, ""))
	}
	id, err := v.Validate(&g.MalfeasanceProof)
	if err != nil {
		return refused(err)
	}
	if local {
		return Outcome{Action: validation.Accept, Effects: &Effects{NodeID: id, Notify: true}}
	}
	return v.newProof(id, &g.MalfeasanceProof)
}

// ValidateSync validates the response to a request for the proof against an identity.
func (v *Validator) ValidateSync(response []byte, expected wire.NodeID) Outcome {
	var p wire.MalfeasanceProof
	if err := codec.Decode(response, &p); err != nil {
		return refused(violation(RuleMalformed, "%v", err))
	}
	id, err := v.Validate(&p)
	if err != nil {
		return refused(err)
	}
	out := v.newProof(id, &p)
	if out.Action == validation.Accept && id != expected {
		out.Action = validation.Reject
		out.Err = violation(RuleWrongIdentity, "got %v, expected %v", id, expected)
	}
	return out
}

// newProof returns effects for a valid proof if it is the first against its identity.
func (v *Validator) newProof(id wire.NodeID, p *wire.MalfeasanceProof) Outcome {
	known, err := v.Reader.Malicious(id)
	if err != nil {
		return refused(failed("read malicious identity", err))
	}
	if known {
		return Outcome{Action: validation.Accept}
	}
	return Outcome{Action: validation.Accept, Effects: &Effects{NodeID: id, Store: codec.MustEncode(p), Notify: true}}
}

func refused(err error) Outcome {
	if RuleOf(err) != "" {
		return Outcome{Action: validation.Reject, Err: err}
	}
	return Outcome{Err: err}
}
