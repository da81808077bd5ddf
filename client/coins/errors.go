package coins

import (
	"errors"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// The kinds of errors that a node returns.
var (
	// ErrUnavailable means that the node is down, busy or not synced. The same call may succeed later.
	ErrUnavailable = errors.New("the node is not available")
	// ErrRefused means that the node has found a request invalid.
	ErrRefused = errors.New("the node refused the request")
)

// nodeError is an error of gRPC with only its message as text.
type nodeError struct {
	code    codes.Code
	message string
}

func (e nodeError) Error() string { return e.message }

// Is reports whether target is the kind of the error.
func (e nodeError) Is(target error) bool {
	transient := []codes.Code{codes.Unavailable, codes.ResourceExhausted, codes.Internal, codes.DeadlineExceeded}
	return target == ErrUnavailable && slices.Contains(transient, e.code) ||
		target == ErrRefused && e.code == codes.InvalidArgument
}

// unwrapStatus converts an error of gRPC to a nodeError.
func unwrapStatus(err error) error {
	if s, ok := status.FromError(err); ok && s.Code() != codes.OK {
		return nodeError{code: s.Code(), message: s.Message()}
	}
	return err
}
