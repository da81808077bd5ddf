package serve

import (
	"context"
	"runtime"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/encoding"
	protocodec "google.golang.org/grpc/encoding/proto"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
)

// answer is an encoded message that counts until its client has read it: the transport
// frees its buffer then. The end of the connection ends the count, too.
type answer struct{ data mem.BufferSlice }

// encode marshals a response into a pooled buffer. The buffer counts against the call's budget until gRPC has sent it
// and returns it to the pool.
func encode(ctx context.Context, call *budget.Call, m any, maxSize int) (any, error) {
	message, ok := m.(proto.Message)
	if !ok {
		return m, nil
	}
	size := proto.Size(message)
	if size > maxSize {
		return nil, status.Errorf(codes.ResourceExhausted, "trying to send message larger than max (%d vs. %d)",
			size, maxSize)
	}
	pool := mem.DefaultBufferPool()
	buffer := pool.Get(max(size, minPooledBuffer))
	release, err := call.Send(cap(*buffer))
	if err != nil {
		pool.Put(buffer)
		return nil, err
	}
	release = connectionOf(ctx).atLatestOnEnd(release)
	*buffer = (*buffer)[:size]
	if _, err := (proto.MarshalOptions{UseCachedSize: true}).MarshalAppend((*buffer)[:0], message); err != nil {
		pool.Put(buffer)
		release()
		return nil, status.Errorf(codes.Internal, "encode answer: %v", err)
	}
	counted := &countedPool{BufferPool: pool, release: release}
	// If gRPC drops the buffer without returning it, the garbage collector releases the budget.
	runtime.AddCleanup(counted, func(release func()) { release() }, release)
	return answer{mem.BufferSlice{mem.NewBuffer(buffer, counted)}}, nil
}

// minPooledBuffer is the smallest buffer that gRPC returns to its pool; it drops those up to 1
// KiB.
const minPooledBuffer = 2 << 10

type countedPool struct {
	mem.BufferPool
	release func()
}

// Put implements mem.BufferPool.
func (p *countedPool) Put(b *[]byte) {
	p.BufferPool.Put(b)
	p.release()
}

// codec is gRPC's, which also sends answers.
type codec struct{ encoding.CodecV2 }

func newCodec() codec { return codec{encoding.GetCodecV2(protocodec.Name)} }

// Marshal implements encoding.CodecV2.
func (c codec) Marshal(v any) (mem.BufferSlice, error) {
	if a, ok := v.(answer); ok {
		return a.data, nil
	}
	return c.CodecV2.Marshal(v)
}

// counted is a stream whose messages count until they are read.
type counted struct {
	grpc.ServerStream
	ctx     context.Context //nolint:containedctx // as every stream has one
	call    *budget.Call
	maxSize int
}

// Context implements grpc.ServerStream.
func (s *counted) Context() context.Context { return s.ctx }

// SendMsg implements grpc.ServerStream.
func (s *counted) SendMsg(m any) error {
	a, err := encode(s.ctx, s.call, m, s.maxSize)
	if err != nil {
		return err
	}
	return s.ServerStream.SendMsg(a)
}
