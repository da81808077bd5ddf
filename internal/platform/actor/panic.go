package actor

import (
	"fmt"
	"runtime/debug"
)

// PanicError is a panic that was recovered.
type PanicError struct {
	Value any
	// Stack is the stack trace of the goroutine in which the panic began.
	Stack []byte
}

func (e *PanicError) Error() string { return fmt.Sprintf("panic: %v\n%s", e.Value, e.Stack) }

// Safely runs f and returns a panic as a PanicError. It is for code that supervises: a Supervisor, or a server that
// fails one request and serves the next.
func Safely(f func() error) (err error) {
	if p := catch(func() { err = f() }); p != nil {
		return p
	}
	return err
}

func catch(f func()) (p *PanicError) {
	defer func() {
		switch v := recover().(type) {
		case nil:
		case *PanicError: // from Group.Wait
			p = v
		default:
			p = &PanicError{v, debug.Stack()}
		}
	}()
	f()
	return nil
}
