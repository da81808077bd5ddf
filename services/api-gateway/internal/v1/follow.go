package v1

import (
	"cmp"
	"errors"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/services/api-gateway/internal/live"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// overflows has the texts with which most streams of slow clients end (spec 09 §7.1).
var overflows = map[live.Kind]string{
	live.KindTransactions: "tx buffer is full",
	live.KindLayers:       "layer buffer is full",
	live.KindMembers:      "layer buffer is full",
	live.KindAccounts:     "account buffer is full",
	live.KindRewards:      "rewards buffer is full",
	live.KindActivations:  "activations buffer is full",
	live.KindStatus:       "status buffer is full",
	live.KindErrors:       "errors buffer is full",
	live.KindResults:      "buffer overflow",
}

// feed is a subscription to events of the type E.
type feed[E live.Event] struct {
	*live.Subscription
	// sendHeader tells the client that it has subscribed. go-spacemesh does that only for some streams.
	sendHeader bool
	// sendPast sends what precedes the events; may be nil.
	sendPast func() error
	// overflow replaces the usual text.
	overflow string
}

// follow calls send with each event until the client leaves or the subscription ends, and closes that.
func (f feed[E]) follow(stream grpc.ServerStream, send func(E) error) error {
	defer f.Close()
	if err := f.begin(stream); err != nil {
		return err
	}
	for {
		event, err := f.Next(stream.Context())
		if err != nil {
			return f.finalStatus(err)
		}
		if err := send(event.(E)); err != nil {
			return err
		}
	}
}

// begin sends what precedes the events.
func (f feed[E]) begin(stream grpc.ServerStream) error {
	if f.sendHeader {
		if err := stream.SendHeader(metadata.MD{}); err != nil {
			return err
		}
	}
	if f.sendPast == nil {
		return nil
	}
	return f.sendPast()
}

// finalStatus returns the gRPC error for a subscription that has ended, and nil for a client that has left.
func (f feed[E]) finalStatus(err error) error {
	if full, ok := errors.AsType[*live.Overflow](err); ok {
		return status.Error(codes.Canceled, cmp.Or(f.overflow, overflows[full.Kind], "buffer is full"))
	}
	if errors.Is(err, live.ErrInterrupted) {
		return node.Failed(err)
	}
	return nil
}

// each sends the items until one fails.
func each[T any](items []T, send func(T) error) error {
	for _, item := range items {
		if err := send(item); err != nil {
			return err
		}
	}
	return nil
}
