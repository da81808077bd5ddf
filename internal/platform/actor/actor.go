package actor

import (
	"errors"
	"fmt"
	"runtime/debug"
)

// ErrDone is returned by actors that have completed, such as a PoET round. The supervisor
// does not restart them.
var ErrDone = errors.New("actor is done")

// PanicError is the error of an actor that panicked.
type PanicError struct {
	Value any
	Stack []byte
}

func (e *PanicError) Error() string { return fmt.Sprintf("panic: %v\n%s", e.Value, e.Stack) }

// Safely runs f and returns a panic as a PanicError.
func Safely(f func() error) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = &PanicError{v, debug.Stack()}
		}
	}()
	return f()
}
