package smeshing

import (
	"errors"

	"github.com/smeshery/smeshery/pkg/atx"
)

// The errors of an attempt, in addition to the errors of package atx (spec 04 §5.5).
var (
	// errLeaseLost means that another process holds the identity now, or that the identity is retired.
	errLeaseLost = errors.New("identity's lease lost")
	// errInvalidInitialPost means that the initial PoST proof does not match the data, and must be made again.
	errInvalidInitialPost = errors.New("initial PoST proof is not valid")
	// errSigningInactive means that the guard refuses to sign now, but may sign later.
	errSigningInactive = errors.New("the identity is not currently signing")
	// errLastATXMissing means that the identity has signed an ATX which the database lacks.
	errLastATXMissing = errors.New("the identity's last ATX has not arrived")
	// errPermanent means that retries with this challenge are useless.
	errPermanent = errors.New("no ATX can be published for this epoch")
	// errSimulatedCrash comes only from the failpoints of tests.
	errSimulatedCrash = errors.New("crash")
)

// endsChallenge reports whether an error means that the challenge will never lead to an ATX.
func endsChallenge(err error) bool {
	return errors.Is(err, errPermanent) || errors.Is(err, atx.ErrChallengeExpired)
}

// endsWorker reports whether an error means that the worker must do nothing more for its identity.
func endsWorker(err error) bool {
	return errors.Is(err, errLeaseLost) || errors.Is(err, errSimulatedCrash)
}
