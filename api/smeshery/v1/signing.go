package smesheryv1

import "strings"

const signingStatePrefix = "SIGNING_STATE_"

// SigningStateOf returns the state with a name such as "active".
func SigningStateOf(name string) SigningState {
	return SigningState(SigningState_value[signingStatePrefix+strings.ToUpper(name)])
}

// Text returns the state as all clients show it: "active", or the state with its reason, as in "halted (copied)".
func (s *Signing) Text() string {
	name := strings.ToLower(strings.TrimPrefix(s.GetState().String(), signingStatePrefix))
	switch s.GetState() {
	case SigningState_SIGNING_STATE_UNSPECIFIED:
		return ""
	case SigningState_SIGNING_STATE_ACTIVE:
		return name
	default:
		return name + " (" + s.Reason + ")"
	}
}

// SigningText returns what the node signs for an identity. An identity whose last ATX is lost is halted although its
// key is active: it still signs ballots, but no ATX. The word "active" would contradict its state.
func (x *Identity) SigningText() string {
	isActive := x.GetSigning().GetState() == SigningState_SIGNING_STATE_ACTIVE
	if isActive && x.GetState() == IdentityState_halted {
		return "no ATX (chain broken)"
	}
	return x.GetSigning().Text()
}
