package bus

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/smeshery/smeshery/internal/contract"
)

// ErrPositionLost means that a stream cannot continue where its reader has stopped, so the reader has missed messages.
var ErrPositionLost = errors.New("the position in the stream is lost")

// Position is where a reader continues. The zero value is the oldest message.
type Position struct {
	// Generation is the Span.Generation in which Next counts; empty for the current one.
	Generation string
	// Next is the sequence number of the next message; 0 for the oldest.
	Next uint64
}

// Span describes which messages a stream stores.
type Span struct {
	// Generation changes when the stream is created again, and so begins its sequence numbers again.
	Generation string
	// First and Last are both included. Last is 0 if nothing was ever stored; First is Last + 1 if all messages were
	// deleted.
	First, Last uint64
}

// check returns ErrPositionLost unless the stream can continue at a position.
func (s Span) check(p Position) error {
	switch {
	case p.Generation != "" && p.Generation != s.Generation:
		return fmt.Errorf("%w: the stream was recreated", ErrPositionLost)
	case p.Next > s.Last+1:
		return fmt.Errorf("%w: expected message %d, but the stream ends with %d", ErrPositionLost, p.Next, s.Last)
	case p.Next != 0 && p.Next < s.First:
		return fmt.Errorf("%w: expected message %d, but the stream begins with %d", ErrPositionLost, p.Next, s.First)
	}
	return nil
}

// SpanOf returns the current span of the topic's stream, for all subjects of that.
func SpanOf[M any](ctx context.Context, c *Conn, t contract.Topic[M]) (Span, error) {
	if err := c.checkMayRead(t.Stream()); err != nil {
		return Span{}, err
	}
	ctx, cancel := c.deadline(ctx)
	defer cancel()
	stream, err := c.js.Stream(ctx, t.Stream())
	if err != nil {
		return Span{}, fmt.Errorf("span of %s: %w", t.Subject(), err)
	}
	info := stream.CachedInfo()
	generation := strconv.FormatInt(info.Created.UnixNano(), 10)
	return Span{Generation: generation, First: info.State.FirstSeq, Last: info.State.LastSeq}, nil
}

// checkMayRead returns an error unless this service may read the stream.
func (c *Conn) checkMayRead(stream string) error {
	return c.account.Publishes(contract.ConsumerRequests(stream)[1])
}
