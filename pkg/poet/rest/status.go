package rest

import "encoding/json"

// Code is a gRPC status code as the gateway reports it (spec 03 §12.4).
type Code int

// Codes in responses of a PoET server.
const (
	CodeInvalidArgument    Code = 3
	CodeNotFound           Code = 5
	CodeAlreadyExists      Code = 6
	CodeResourceExhausted  Code = 8
	CodeFailedPrecondition Code = 9
	CodeOutOfRange         Code = 11 // a newcomer needs more work (spec 10 §11)
	CodeUnimplemented      Code = 12
	CodeInternal           Code = 13
	CodeUnauthenticated    Code = 16
)

// Status is the error response to a request.
type Status struct {
	Code    Code
	Message string
}

// Response returns the HTTP response.
func (s *Status) Response() Response { return Response{Status: s.Code.HTTP(), Body: s.body()} }

func (s *Status) Error() string { return s.Message }

// HTTP returns the HTTP status for the code.
func (c Code) HTTP() int {
	switch c {
	case CodeInvalidArgument, CodeFailedPrecondition, CodeOutOfRange:
		return 400
	case CodeUnauthenticated:
		return 401
	case CodeNotFound:
		return 404
	case CodeAlreadyExists:
		return 409
	case CodeResourceExhausted:
		return 429
	case CodeUnimplemented:
		return 501
	default:
		return 500
	}
}

func (s *Status) body() []byte {
	return compact(struct {
		Code    Code     `json:"code"`
		Message string   `json:"message"`
		Details []string `json:"details"`
	}{s.Code, s.Message, []string{}})
}

// CodeOf returns the code in the body of an error response; 0 if it has none.
func CodeOf(body []byte) Code {
	var status struct{ Code Code }
	if json.Unmarshal(body, &status) != nil {
		return 0
	}
	return status.Code
}

func refuse(code Code, message string) *Status { return &Status{Code: code, Message: message} }
