package poet

import (
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// DecodeMessage decodes a proof message that must have the reference ref (spec 03
// §17.2). Errors are RuleErrors; none of them is a reason to disconnect the peer.
func DecodeMessage(ref wire.PoetProofRef, encoded []byte) (*wire.PoetProofMessage, error) {
	msg := new(wire.PoetProofMessage)
	if err := codec.Decode(encoded, msg); err != nil {
		return nil, RuleMalformed.because("%v", err)
	}
	if got := msg.Ref(); got != ref {
		return nil, RuleWrongHash.because("%v instead of %v", got, ref)
	}
	return msg, nil
}

// VerifyMessage checks the sequential work of a message (spec 03 §17.1 step 3).
// Service, round and signature are not checked. Errors are RuleErrors.
func VerifyMessage(msg *wire.PoetProofMessage) error {
	return VerifyProof(msg.Statement[:], &msg.PoetProof, SecurityParam)
}

// ValidateFetched validates a proof that a peer sent for a reference (spec 03 §17.1,
// §17.2). If the proof is already stored, only its reference is checked, isNew is false
// and nothing must be stored. Errors are RuleErrors.
func ValidateFetched(
	ref wire.PoetProofRef, encoded []byte, stored bool,
) (msg *wire.PoetProofMessage, isNew bool, err error) {
	msg, err = DecodeMessage(ref, encoded)
	if err != nil || stored {
		return msg, false, err
	}
	if err := VerifyMessage(msg); err != nil {
		return nil, false, err
	}
	return msg, true, nil
}
