package bus_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

func event(t *testing.T, n int) bus.StreamMessage {
	out, err := contract.Events(contract.StateService, "test").Outgoing(contract.Event{
		ID: fmt.Sprint(n), Kind: "test", Service: contract.StateService,
	})
	require.NoError(t, err)
	return bus.StreamMessage{ID: fmt.Sprint("event-", n), Outgoing: out}
}

func TestFollow_FromSequence(t *testing.T) {
	t.Parallel()
	s := server(t)
	owner, reader := connect(t, s, contract.StateService), connect(t, s, contract.APIService)
	span, err := bus.SpanOf(t.Context(), reader, contract.AllEvents())
	require.NoError(t, err)
	require.Zero(t, span.Last)
	for i := 1; i <= 600; i++ {
		require.NoError(t, errors.Join(owner.Publish(t.Context(), []bus.StreamMessage{event(t, i)})...))
	}
	span, err = bus.SpanOf(t.Context(), reader, contract.AllEvents())
	require.NoError(t, err)
	require.Equal(t, bus.Span{Generation: span.Generation, First: 1, Last: 600}, span)

	for _, from := range []uint64{0, 1, 299, 600, 601} {
		ctx, cancel := context.WithCancel(t.Context())
		next := max(1, from)
		if from == 601 { // comes while it is waited for
			require.NoError(t, errors.Join(owner.Publish(t.Context(), []bus.StreamMessage{event(t, 601)})...))
		}
		err := bus.Follow(ctx, reader, contract.AllEvents(), bus.Position{Next: from},
			func(_ context.Context, d bus.Delivery[contract.Event]) error {
				require.Equal(t, next, d.Sequence)
				require.Equal(t, fmt.Sprint(next), d.Message.ID)
				next++
				if next > max(600, from) {
					cancel()
				}
				return nil
			})
		require.NoError(t, err)
		require.Equal(t, max(600, from)+1, next)
	}
}

func TestFollow_HandlerError(t *testing.T) {
	t.Parallel()
	s := server(t)
	owner, reader := connect(t, s, contract.StateService), connect(t, s, contract.APIService)
	require.NoError(t, errors.Join(owner.Publish(t.Context(), []bus.StreamMessage{event(t, 1)})...))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	enough := errors.New("enough")
	err := bus.Follow(ctx, reader, contract.AllEvents(), bus.Position{},
		func(context.Context, bus.Delivery[contract.Event]) error { return enough })
	require.ErrorIs(t, err, enough)

	require.Error(t, bus.Follow(ctx, reader, contract.LayerTick(), bus.Position{},
		func(context.Context, bus.Delivery[contract.Tick]) error { return nil }))
}
