package rest

import (
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/smeshery/smeshery/pkg/poet"
)

// methodGet repeats a constant of net/http, which a package without I/O does not import.
const methodGet = "GET"

// Request has the parts of an HTTP request that a Server needs.
type Request struct {
	Method, Path string
	Body         []byte
}

// Response is an HTTP response with a JSON body.
type Response struct {
	Status int
	Body   []byte
}

// Rounds stores registrations and proofs. Its errors are *Status, or internal.
type Rounds interface {
	// Register adds a challenge to the open round and returns when it is stored durably.
	Register(r poet.Registration, shown poet.Credentials) error
	// Published returns a finished round; ok is false if it has no proof.
	Published(round uint32) (*Proof, bool, error)
}

// Server handles requests (spec 03 §12.4). It has no state besides its configuration.
type Server struct {
	Info     Info
	Schedule poet.Schedule
	Gate     Gate
	Rounds   Rounds
}

// Handle returns the response to one request. round is the open round: a timer closes
// it, not the time of a request.
func (s *Server) Handle(r Request, round uint32, now time.Time) Response {
	body, err := s.route(r, round, now)
	if err == nil {
		return Response{Status: 200, Body: body}
	}
	status, ok := errors.AsType[*Status](err)
	if !ok {
		status = refuse(CodeInternal, "unknown error")
	}
	return status.Response()
}

func (s *Server) route(r Request, round uint32, now time.Time) ([]byte, error) {
	path, known := strings.CutPrefix(r.Path, "/v1/")
	id, isProof := strings.CutPrefix(path, "proofs/")
	method := methodGet
	switch {
	case !known || strings.Contains(id, "/") || !isProof && path != "info" && path != "pow_params" && path != "submit":
		return nil, refuse(CodeNotFound, "Not Found")
	case path == "submit":
		method = "POST"
	}
	if r.Method != method {
		return nil, refuse(CodeUnimplemented, "Method Not Allowed")
	}
	switch path {
	case "info":
		return s.Info.Body(), nil
	case "pow_params":
		return PowParamsBody(s.Gate.Pow.Current), nil
	case "submit":
		return s.submit(r.Body, round, now)
	default:
		return s.proof(id)
	}
}

func (s *Server) submit(body []byte, round uint32, now time.Time) ([]byte, error) {
	request, err := ParseSubmit(body)
	if err != nil {
		return nil, refuse(CodeInvalidArgument, err.Error())
	}
	end := s.Schedule.RoundEnd(round)
	if status := s.Gate.Check(&request, end, now); status != nil {
		return nil, status
	}
	registration := poet.Registration{
		NodeID:    [32]byte(request.Pubkey),
		Challenge: poet.Node(request.Challenge),
	}
	if err := s.Rounds.Register(registration, s.Gate.credentials(&request)); err != nil {
		return nil, err
	}
	registered := Registered{RoundID: poet.ProofKey(round), Remaining: end.Sub(now)}
	return registered.Body(), nil
}

// ProofRound returns the round whose proof is requested; false for any other request.
func (r *Request) ProofRound() (uint32, bool) {
	id, isProof := strings.CutPrefix(r.Path, "/v1/proofs/")
	round, ok := parseRound(id)
	return round, ok && isProof && r.Method == methodGet
}

func parseRound(id string) (uint32, bool) {
	round, err := strconv.ParseUint(id, 10, 32)
	return uint32(round), err == nil && poet.ProofKey(uint32(round)) == id
}

func (s *Server) proof(id string) ([]byte, error) {
	missing := refuse(CodeNotFound, "proof not found")
	round, ok := parseRound(id)
	if !ok {
		return nil, missing
	}
	proof, found, err := s.Rounds.Published(round)
	if err != nil {
		return nil, err
	}
	if !found {
		return nil, missing
	}
	return proof.Body(), nil
}
