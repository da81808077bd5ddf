package rpc

import (
	"context"
	"encoding/json"
	"net/http"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"github.com/smeshery/smeshery/pkg/poet/rest"
	pb "github.com/smeshery/smeshery/pkg/poet/rest/restpb"
)

// maxProof allows a round of 350,000 members. The reference server publishes 240,000 (spec 03 §21 item 14).
const maxProof = 16 << 20

// Server handles calls by the rules of the HTTP interface.
type Server struct {
	UnimplementedPoetServiceServer

	// Handle returns the size of a response's body, and a function that reads the response.
	Handle func(context.Context, rest.Request) (size int64, read func() rest.Response)
	Memory Memory
}

// PowParams implements PoetServiceServer.
func (s *Server) PowParams(ctx context.Context, _ *pb.PowParamsRequest) (*pb.PowParamsResponse, error) {
	return call(ctx, s, rest.Request{Method: http.MethodGet, Path: "/v1/pow_params"}, new(pb.PowParamsResponse))
}

// Info implements PoetServiceServer.
func (s *Server) Info(ctx context.Context, _ *pb.InfoRequest) (*pb.InfoResponse, error) {
	return call(ctx, s, rest.Request{Method: http.MethodGet, Path: "/v1/info"}, new(pb.InfoResponse))
}

// Proof implements PoetServiceServer.
func (s *Server) Proof(ctx context.Context, r *pb.ProofRequest) (*pb.ProofResponse, error) {
	request := rest.Request{Method: http.MethodGet, Path: "/v1/proofs/" + r.GetRoundId()}
	return call(ctx, s, request, new(pb.ProofResponse))
}

// Submit implements PoetServiceServer.
func (s *Server) Submit(ctx context.Context, r *pb.SubmitRequest) (*pb.SubmitResponse, error) {
	body, err := protojson.Marshal(r)
	if err != nil {
		return nil, status.Error(codes.InvalidArgument, err.Error())
	}
	return call(ctx, s, rest.Request{Method: http.MethodPost, Path: "/v1/submit", Body: body}, new(pb.SubmitResponse))
}

// call handles a request as over HTTP, and converts the response to a message or a status of gRPC.
func call[M proto.Message](ctx context.Context, s *Server, r rest.Request, into M) (M, error) {
	size, read := s.Handle(ctx, r)
	if _, proof := any(into).(*pb.ProofResponse); proof { // registrations never fail for the memory of proofs
		if size > maxProof {
			return into, status.Error(codes.ResourceExhausted,
				"the round has too many members for gRPC; request it over HTTP")
		}
		release, err := s.Memory.acquire(ctx, conversion*size)
		if err != nil {
			return into, err
		}
		defer release()
	}
	reply := read()
	if reply.Status != http.StatusOK {
		var refused struct {
			Code    codes.Code `json:"code"`
			Message string     `json:"message"`
		}
		if err := json.Unmarshal(reply.Body, &refused); err != nil {
			return into, status.Error(codes.Internal, "unknown error")
		}
		return into, status.Error(refused.Code, refused.Message)
	}
	if err := protojson.Unmarshal(reply.Body, into); err != nil {
		return into, status.Error(codes.Internal, "unreadable answer")
	}
	return into, nil
}
