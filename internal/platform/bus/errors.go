package bus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"

	"github.com/smeshery/smeshery/internal/platform/errclass"
)

// Code is the machine-readable part of an error reply. It is an error, so that
// errors.Is(err, bus.Busy) works with the errors of Request.
type Code string

// Error codes. They are also labels of metrics.
const (
	// Busy: the queue of the service is full. Retry later.
	Busy Code = "busy"
	// DeadlineExceeded: there was no reply before the deadline.
	DeadlineExceeded Code = "late"
	// Unavailable: there are no responders, or NATS is unavailable.
	Unavailable Code = "unavailable"
	// BadRequest: the request is invalid or does not decode.
	BadRequest Code = "bad_request"
	// NotFound: the requested object does not exist.
	NotFound Code = "not_found"
	// Conflict: the request conflicts with the state of the service.
	Conflict Code = "conflict"
	// Draining: the replica is stopping. Retry: another replica may reply.
	Draining Code = "stopping"
	// TooLarge: the message exceeds MaxMessage.
	TooLarge Code = "too_large"
	// Forbidden: the sender may not use the subject. The message is counted, and gets no
	// reply.
	Forbidden Code = "forbidden"
	// OtherProtocol: the other process runs another release.
	OtherProtocol Code = "other_protocol"
	// Internal: the service failed, whatever the request was.
	Internal Code = "internal"
)

// Error implements error.
func (c Code) Error() string { return string(c) }

// Error is an error reply. It unwraps to its Code.
type Error struct {
	Code Code
	// Text is for people only.
	Text string
	// class is the class of the error that has caused the reply.
	class errclass.Class
}

// ErrNoResponders is the case of Unavailable in which no service has received the request.
var ErrNoResponders error = &Error{Code: Unavailable, Text: "no responders"}

// Errorf returns an error for a handler to return. It keeps the class of an error among args.
func Errorf(code Code, format string, args ...any) *Error {
	reply := &Error{Code: code, Text: fmt.Sprintf(format, args...)}
	for _, arg := range args {
		if cause, ok := arg.(error); ok {
			reply.class = errclass.Of(cause)
		}
	}
	return reply
}

func (e *Error) Error() string {
	if e.Text == "" {
		return string(e.Code)
	}
	return string(e.Code) + ": " + e.Text
}

// ErrorClass implements errclass.Classified.
func (e *Error) ErrorClass() errclass.Class {
	if e.Code == DeadlineExceeded {
		return cmp.Or(e.class, errclass.Timeout)
	}
	return e.class
}

// Unwrap returns the code.
func (e *Error) Unwrap() error { return e.Code }

// asError converts an error of a handler to an error reply.
func asError(err error) *Error {
	var e *Error
	var code Code
	switch {
	case errors.As(err, &e):
		return e
	case errors.As(err, &code):
		return Errorf(code, "%v", err)
	case errors.Is(err, context.DeadlineExceeded):
		return Errorf(DeadlineExceeded, "%v", err)
	case errors.Is(err, context.Canceled):
		return Errorf(Draining, "%v", err)
	}
	return Errorf(Internal, "%v", err)
}

// callError converts an error of a NATS request to the error that Request returns.
func callError(subject string, err error) error {
	switch {
	case errors.Is(err, nats.ErrNoResponders):
		err = ErrNoResponders
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, nats.ErrTimeout):
		err = &Error{Code: DeadlineExceeded, Text: "no reply in time"}
	case errors.Is(err, nats.ErrMaxPayload):
		err = Errorf(TooLarge, "%v", err)
	case errors.Is(err, nats.ErrConnectionClosed), errors.Is(err, nats.ErrDisconnected),
		errors.Is(err, nats.ErrReconnectBufExceeded), errors.Is(err, nats.ErrConnectionDraining):
		err = Errorf(Unavailable, "%v", err)
	}
	return fmt.Errorf("request %s: %w", subject, err)
}

// maxErrorText is the maximum length of an error text in headers, in bytes.
const maxErrorText = 1024

// errorClassHeader has the class of an error reply.
const errorClassHeader = "Smeshery-Error-Class"

// putError writes err into the headers of NATS services (package micro).
func putError(m *nats.Msg, err *Error) {
	text := err.Text
	if len(text) > maxErrorText {
		text = text[:maxErrorText]
	}
	m.Header = nats.Header{
		micro.ErrorCodeHeader: {string(err.Code)},
		micro.ErrorHeader:     {strconv.Quote(text)},
		errorClassHeader:      {string(err.class)},
	}
}

// getError reads the headers of putError; nil if the message is not an error reply.
func getError(m *nats.Msg) *Error {
	code := firstHeader(m.Header, micro.ErrorCodeHeader)
	if code == "" {
		return nil
	}
	text := firstHeader(m.Header, micro.ErrorHeader)
	if plain, err := strconv.Unquote(text); err == nil {
		text = plain
	}
	return &Error{Code: Code(code), Text: text, class: errclass.Named(firstHeader(m.Header, errorClassHeader))}
}

// firstHeader returns the first value of a header, without canonicalising its name.
func firstHeader(h nats.Header, key string) string {
	if v := h[key]; len(v) > 0 {
		return v[0]
	}
	return ""
}
