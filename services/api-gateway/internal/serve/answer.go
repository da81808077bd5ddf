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

// account counts a response of some bytes until release is called.
type account interface {
	Send(bytes int) (release func(), err error)
}

// encode marshals a response into a pooled buffer. The buffer counts against the call's budget until gRPC has sent it
// and returns it to the pool.
func encode(ctx context.Context, call account, m any, maxSize int) (any, error) {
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
	unread  chan struct{} // has an element for each message that gRPC has not sent yet
}

// maxUnread limits the messages of a stream that wait for its client. gRPC's own limit counts their bytes, but the
// smallest one occupies 4 KiB. Stalled streams would thus use up the budget that their address needs for other calls.
const maxUnread = 4

func newCounted(ctx context.Context, stream grpc.ServerStream, call *budget.Call, maxSize int) *counted {
	unread := make(chan struct{}, maxUnread)
	return &counted{ServerStream: stream, ctx: ctx, call: call, maxSize: maxSize, unread: unread}
}

// Send implements account. It waits while the stream has maxUnread messages.
func (s *counted) Send(bytes int) (func(), error) {
	select {
	case s.unread <- struct{}{}:
	case <-s.ctx.Done():
		return nil, status.FromContextError(s.ctx.Err()).Err()
	}
	release, err := s.call.Send(bytes)
	if err != nil {
		<-s.unread
		return nil, err
	}
	return func() {
		release()
		<-s.unread
	}, nil
}

// Context implements grpc.ServerStream.
func (s *counted) Context() context.Context { return s.ctx }

// SendMsg implements grpc.ServerStream.
func (s *counted) SendMsg(m any) error {
	a, err := encode(s.ctx, s, m, s.maxSize)
	if err != nil {
		return err
	}
	return s.ServerStream.SendMsg(a)
}
