package validation

import (
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Action is what gossip does with a message.
type Action uint8

const (
	// Unknown: not validated. The message is not relayed and does not count against the peer.
	Unknown Action = iota
	// Accept: valid; it is relayed.
	Accept
	// Ignore: not relayed; it does not count against the peer.
	Ignore
	// Reject: the peer broke a rule; it is not relayed, and the peer is disconnected.
	Reject
)

// String names the action for logs and metric labels.
func (a Action) String() string {
	switch a {
	case Unknown:
		return "unknown"
	case Accept:
		return "accept"
	case Ignore:
		return "ignore"
	case Reject:
		return "reject"
	}
	return fmt.Sprintf("action(%d)", uint8(a))
}

// Result is the outcome of a validation.
type Result struct {
	Action Action
	// Rule is the rule that was broken, or why the object was ignored: a short
	// constant, fit for a metric label.
	Rule string
	// Detail is a text for people.
	Detail string
	// Missing lists the objects to fetch before this one can be validated. The action
	// is then Ignore, and the object may be validated again.
	Missing []Missing
}

// Reason is an error that explains a Result.
type Reason interface {
	error
	// Reason returns the rule that was broken and how, for Result.Rule and Result.Detail.
	Reason() (rule, detail string)
}

// Of returns the result of an action and of the error that explains it: the first Reason
// in its chain. Where the action is Unknown and nothing is missing, the validation itself
// failed, and the error is returned.
func Of(a Action, err error, missing ...Missing) (Result, error) {
	r := Result{Action: a, Missing: missing}
	if a == Unknown && len(missing) > 0 {
		r.Action = Ignore
	} else if a == Unknown {
		return Result{}, fmt.Errorf("validation failed: %w", err)
	}
	if reason, ok := errors.AsType[Reason](err); ok {
		r.Rule, r.Detail = reason.Reason()
	} else if err != nil {
		r.Detail = err.Error()
	}
	return r, nil
}

// Missing identifies an object to fetch.
type Missing struct {
	Hint wire.Hint
	Hash wire.Hash32
}
