package rpc

import (
	"context"
	"net/netip"
	"runtime"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/encoding"
	protocodec "google.golang.org/grpc/encoding/proto"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/quota"
	pb "github.com/smeshery/smeshery/pkg/poet/rest/restpb"
)

// conversion is the multiple of a response's JSON that is counted while a call converts it.
const conversion = 4

var errMemory = status.Error(codes.ResourceExhausted, "too many proofs are being sent; try again later, or over HTTP")

// Memory limits the bytes of the proofs that are being converted, or that clients have not read.
type Memory struct{ quota *quota.Quota[netip.Prefix] }

// NewMemory returns a limit for all clients together.
func NewMemory(size int64) Memory { return Memory{quota.New[netip.Prefix](size)} }

// Options returns the options that the gRPC server needs for the limit.
func (m Memory) Options() []grpc.ServerOption {
	return []grpc.ServerOption{
		grpc.ChainUnaryInterceptor(m.encode), grpc.ForceServerCodecV2(codec{encoding.GetCodecV2(protocodec.Name)}),
	}
}

func (m Memory) acquire(ctx context.Context, n int64) (release func(), _ error) {
	var client netip.Prefix
	if p, ok := peer.FromContext(ctx); ok {
		client = connlimit.AddressOf(p.Addr)
	}
	if !m.quota.Acquire(client, n) {
		return nil, errMemory
	}
	return func() { m.quota.Release(client, n) }, nil
}

// encode counts a proof until the garbage collector frees it: gRPC keeps its bytes after the call has ended.
func (m Memory) encode(ctx context.Context, r any, _ *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
	response, err := handle(ctx, r)
	proof, ok := response.(*pb.ProofResponse)
	if err != nil || !ok {
		return response, err
	}
	size := proto.Size(proof)
	release, err := m.acquire(ctx, int64(size))
	if err != nil {
		return nil, err
	}
	buffer := make([]byte, max(size, 1))
	runtime.AddCleanup(&buffer[0], func(release func()) { release() }, release)
	if buffer, err = (proto.MarshalOptions{}).MarshalAppend(buffer[:0], proof); err != nil {
		return nil, status.Error(codes.Internal, "unreadable answer")
	}
	return mem.BufferSlice{mem.SliceBuffer(buffer)}, nil
}

// codec is gRPC's, which also sends what is encoded already.
type codec struct{ encoding.CodecV2 }

// Marshal implements encoding.CodecV2.
func (c codec) Marshal(v any) (mem.BufferSlice, error) {
	if encoded, ok := v.(mem.BufferSlice); ok {
		return encoded, nil
	}
	return c.CodecV2.Marshal(v)
}
