package signing

import (
	"fmt"
	"slices"
)

// State is whether a node signs for an identity. docs/design/signing.md has the diagram.
type State string

// States.
const (
	// Active: the identity signs.
	Active State = "active"
	// Listening: the node looks for signatures of another node. It ends by itself.
	Listening State = "listening"
	// Halted: another node may be signing. Only an operator can know that it has stopped.
	Halted State = "halted"
	// Retired: the identity has left this node, or the network has cancelled it.
	Retired State = "retired"
)

// Reason is why an identity is in its State. The numbers are stored, and never reused.
type Reason uint8

// Reasons. The zero Reason belongs to a key of which nothing is known.
const (
	NoHistory Reason = iota
	Guarded
	Imported
	Confirmed
	Copied
	OtherSigner
	Exported
	Superseded
	Malicious
	NetworkStopped
	DatabaseMoved
	SuspectedClone
	reasons
)

type reasonEntry struct {
	code    string
	state   State
	message string
}

func (r Reason) entry() reasonEntry {
	const listens = "; it will sign once the node has been on the network for two layers with no sign of another node"
	const resume = ". Then stop this node, and run smeshery identity resume --all with its --data-dir"
	return [reasons]reasonEntry{
		NoHistory: {"no_history", Listening, "this node has no signing history for the key" + listens},
		Guarded:   {"guarded", Active, ""},
		Imported:  {"imported", Listening, "its signing history was imported" + listens},
		Confirmed: {"confirmed", Listening, "an operator confirmed that no other node signs" + listens},
		Copied: {"copied", Halted, "the keys and the database were both copied, moved or restored; " +
			"make sure that no other copy is running" + resume},
		OtherSigner: {"other_signer", Halted, "the network has a signature that this node has no record of; " +
			"stop every other node with this key" + resume},
		Exported:   {"exported", Retired, "it was exported"},
		Superseded: {"superseded", Retired, "it has left this node, which lacks part of its signing history"},
		Malicious:  {"malicious", Retired, "it is proven malicious: nothing that it signs counts any more"},
		NetworkStopped: {"network_stopped", Listening, "an operator confirmed that the whole network has stopped; " +
			"it will sign once the node has been synced for two layers with no sign of another node"},
		DatabaseMoved: {"database_moved", Listening, "the node is using a different database than before" + listens},
		SuspectedClone: {"suspected_clone", Halted, "another node is signing for one of this node's identities, " +
			"and may have all its keys; stop every copy of this node" + resume},
	}[r]
}

// State returns the state that the reason implies. Nothing else computes a State.
func (r Reason) State() State { return r.entry().state }

// String returns the reason's code, such as "other_signer".
func (r Reason) String() string { return r.entry().code }

// Message explains the reason to an operator; it is empty for an active identity.
func (r Reason) Message() string { return r.entry().message }

// Reasons returns all reasons.
func Reasons() []Reason {
	all := make([]Reason, reasons)
	for i := range all {
		all[i] = Reason(i)
	}
	return all
}

// Scan sets the reason from its code; it implements database/sql.Scanner.
func (r *Reason) Scan(code any) error {
	at := slices.IndexFunc(Reasons(), func(r Reason) bool { return code == r.String() })
	if at < 0 {
		return fmt.Errorf("%w: reason %q", ErrRecord, code)
	}
	*r = Reason(at)
	return nil
}

// Works reports whether an identity in this state signs, now or after listening, without an operator.
func (s State) Works() bool { return s == Active || s == Listening }
