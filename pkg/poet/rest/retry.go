package rest

import (
	"errors"
	"time"
)

// Operation is a request of a node to a PoET.
type Operation int

// Operations of a node (spec 03 §14.1).
const (
	OpInfo Operation = iota
	OpPowParams
	OpProof
	OpSubmit
)

// Final outcomes of a request (spec 03 §14.2).
var (
	ErrInvalidRequest = errors.New("poet: invalid request")
	ErrUnauthorized   = errors.New("poet: unauthorized")
	ErrUnrecognized   = errors.New("poet: unrecognized error")
	ErrAborted        = errors.New("poet: request aborted")
	ErrMalformed      = errors.New("poet: malformed response")
	// ErrMoreWork means that the PoET is flooded, and accepts this key only with a harder proof of work.
	ErrMoreWork = errors.New("poet: more work required")
)

// Retryable reports whether the request is retried after this status. A proof that is
// not ready yet has status 404, which is permanent for a registration.
func (o Operation) Retryable(status int) bool {
	switch status {
	case 404:
		return o != OpSubmit
	case 429, 0:
		return true
	default:
		return status >= 500 && status != 501
	}
}

// Endless reports whether the request is retried until the caller's context ends.
func (o Operation) Endless() bool { return o == OpSubmit }

// Wait returns the backoff before a retry, counted from 1: between delay and twice
// that, depending on chance in [0, 1). It grows with each retry, except for
// registrations.
func (o Operation) Wait(retry int, delay time.Duration, chance float64) time.Duration {
	wait := delay + time.Duration(chance*float64(delay))
	if o.Endless() {
		return wait
	}
	return time.Duration(retry) * wait
}

// Outcome returns the error for a final status; nil for 200.
func Outcome(status int) error {
	switch status {
	case 200:
		return nil
	case 400:
		return ErrInvalidRequest
	case 401:
		return ErrUnauthorized
	default:
		return ErrUnrecognized
	}
}

// domainPoet is the signing domain of registrations (spec 03 §8.5).
const domainPoet = 4

// SigningPrefix returns the prefix of the signed challenge, which is also part of the
// request (spec 03 §8.5).
func SigningPrefix(genesisID []byte) []byte {
	return append(append([]byte(nil), genesisID...), domainPoet)
}
