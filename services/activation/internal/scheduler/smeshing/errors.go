package smeshing

import (
	"errors"

	"github.com/smeshery/smeshery/pkg/atx"
)

// Errors of an attempt besides those of package atx (spec 04 §5.5).
var (
	// errLost: another process holds the identity now.
	errLost = errors.New("identity's lease lost")
	// errInitialPost: the initial PoST proof is not valid any more.
	errInitialPost = errors.New("initial PoST proof is not valid")
	// errInactive: the guard may sign later.
	errInactive = errors.New("the identity does not sign now")
	// errPermanent: retries for this epoch are useless.
	errPermanent = errors.New("no ATX can be published for this epoch")
)

// isFinal reports whether an error ends the work on a challenge.
func isFinal(err error) bool {
	return errors.Is(err, errPermanent) || errors.Is(err, atx.ErrChallengeExpired)
}

// errCrash is returned by hooks of tests.
var errCrash = errors.New("crash")

// errAwaited: the identity has signed an ATX that is not stored here.
var errAwaited = errors.New("the last ATX of the identity has not arrived")
