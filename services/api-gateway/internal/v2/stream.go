package v2

import (
	"context"
	"errors"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
	"github.com/smeshery/smeshery/services/api-gateway/internal/live"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// historyPage is how many past rows are read at a time.
const historyPage = 512

// noOffset is the offset of a stream's pages. They continue after the key of the last row, and so need no cursors.
const noOffset = 0

var (
	errOverflow = status.Error(codes.Canceled, "buffer overflow")
	errHeader   = status.Error(codes.Unavailable, "can't send header")
)

// flow is a stream of spec 09 §3.9: past rows by pages and, with watch, events during and
// after that.
type flow[T any] struct {
	hub  *live.Hub
	kind live.Kind
	// validate validates the request. The header may have been sent before it.
	validate func() error
	// matches selects events for the buffer.
	matches func(live.Event) bool
	// nextPage returns the next page of past rows, empty at the end.
	nextPage func(ctx context.Context) ([]*T, error)
	// messagesOf returns the messages for an event.
	messagesOf func(ctx context.Context, e live.Event) ([]*T, error)
}

// run sends the stored rows. With watch it subscribes before that, so that no event is missed, and then sends events
// until the client leaves.
func (f *flow[T]) run(stream grpc.ServerStreamingServer[T], watch bool) error {
	var sub *live.Subscription
	if watch {
		sub = f.hub.Subscribe(live.BufferV2, f.matches, f.kind)
		defer sub.Close()
		if err := stream.SendHeader(metadata.MD{}); err != nil {
			return errHeader
		}
	}
	if err := f.validate(); err != nil {
		return err
	}
	if err := f.sendStored(stream, sub); err != nil || sub == nil {
		return finalStatus(stream.Context(), err)
	}
	return finalStatus(stream.Context(), f.sendLive(stream, sub))
}

// sendStored sends past rows, and before each of them the pending events.
func (f *flow[T]) sendStored(stream grpc.ServerStreamingServer[T], sub *live.Subscription) error {
	ctx := stream.Context()
	for {
		end := budget.Turn(ctx)
		rows, err := f.nextPage(ctx)
		end()
		if err != nil || len(rows) == 0 {
			return err
		}
		for _, row := range rows {
			if err := f.sendBuffered(stream, sub); err != nil {
				return err
			}
			if err := stream.Send(row); err != nil {
				return err
			}
		}
	}
}

// sendBuffered sends the events in the buffer.
func (f *flow[T]) sendBuffered(stream grpc.ServerStreamingServer[T], sub *live.Subscription) error {
	if sub == nil {
		return nil
	}
	for {
		e, ok, err := sub.Poll()
		if err != nil || !ok {
			return err
		}
		if err := f.send(stream, e); err != nil {
			return err
		}
	}
}

func (f *flow[T]) sendLive(stream grpc.ServerStreamingServer[T], sub *live.Subscription) error {
	for {
		e, err := sub.Next(stream.Context())
		if err != nil {
			return err
		}
		if err := f.send(stream, e); err != nil {
			return err
		}
	}
}

func (f *flow[T]) send(stream grpc.ServerStreamingServer[T], e live.Event) error {
	end := budget.Turn(stream.Context())
	messages, err := f.messagesOf(stream.Context(), e)
	end()
	if err != nil {
		return err
	}
	for _, m := range messages {
		if err := stream.Send(m); err != nil {
			return err
		}
	}
	return nil
}

// finalStatus returns the gRPC error of a stream; nil if its client disconnected.
func finalStatus(ctx context.Context, err error) error {
	var overflow *live.Overflow
	if ctx.Err() != nil {
		err = nil
	}
	if errors.As(err, &overflow) {
		return errOverflow
	}
	return node.Failed(err)
}

// Stream returns Unimplemented, as in go-spacemesh.
func (*transactionService) Stream(
	*pb.TransactionStreamRequest, grpc.ServerStreamingServer[pb.TransactionResponse],
) error {
	return status.Error(codes.Unimplemented, "this endpoint has not yet been implemented")
}
