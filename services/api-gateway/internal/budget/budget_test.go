package budget

import (
	"context"
	"net"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/app/config"
)

func addr(last byte) net.Addr { return &net.TCPAddr{IP: net.IPv4(10, 0, 0, last), Port: 1000} }

func newBudget(l Limits) (*Budget, map[string]int) {
	rejected := make(map[string]int)
	return New(l, func(reason string) { rejected[reason]++ }), rejected
}

func TestClientAt_IPv6IsANetwork(t *testing.T) {
	at := func(ip string) Client { return ClientAt(&net.TCPAddr{IP: net.ParseIP(ip)}) }
	require.Equal(t, at("2001:db8::1"), at("2001:db8::ffff:1"))
	require.NotEqual(t, at("2001:db8::1"), at("2001:db8:0:1::1"))
	require.NotEqual(t, at("10.0.0.1"), at("10.0.0.2"))
	require.Equal(t, Client{}, ClientAt(nil))
}

// TestScheduler_ANewClientIsNext has 50 clients wait with long calls, over and over.
func TestScheduler_ANewClientIsNext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := New(Limits(config.Defaults().Smeshery.Budget), func(string) {})
		b.turns = newScheduler(1)
		ctx, cancel := context.WithCancel(t.Context())
		defer time.Sleep(time.Minute) // they end
		defer cancel()
		for i := range byte(50) {
			go func() {
				for ctx.Err() == nil {
					if _, call, err := b.Unary(ctx, addr(i), "large", 0); err == nil {
						time.Sleep(500 * time.Millisecond) // it computes
						call.End()
					}
				}
			}()
		}
		for i := range byte(100) {
			time.Sleep(time.Second + 7*time.Millisecond)
			for _, client := range []byte{200, 100 + i} { // one that asks often, and a new one
				began := time.Now()
				_, call, err := b.Unary(ctx, addr(client), "small", 0)
				require.NoError(t, err)
				require.Zero(t, time.Since(began), "it does not wait for a large call")
				call.End()
			}
		}
		cancel()
		time.Sleep(time.Second)
		synctest.Wait()
		require.Equal(t, 2, b.turns.free)
		require.Empty(t, b.turns.waiting)
	})
}

// TestPause_ReleasesTheTurn has a call wait for another service.
func TestPause_ReleasesTheTurn(t *testing.T) {
	b, rejected := newBudget(Limits(config.Defaults().Smeshery.Budget))
	b.turns = newScheduler(0) // only the one for small calls
	ctx, first, err := b.Unary(t.Context(), addr(1), "", 0)
	require.NoError(t, err)
	resume := Pause(ctx)
	_, second, err := b.Unary(t.Context(), addr(2), "", 0)
	require.NoError(t, err)
	second.End()
	resume()
	require.Zero(t, b.turns.free)
	gone, cancel := context.WithCancel(t.Context())
	cancel()
	_, _, err = b.Unary(gone, addr(2), "", 0)
	require.Equal(t, codes.ResourceExhausted, status.Code(err))
	require.Equal(t, map[string]int{"wait": 1}, rejected)

	stream, watching, err := b.Stream(t.Context(), addr(2), "")
	require.NoError(t, err)
	first.End()
	end := Turn(stream)
	Turn(stream)() // within it
	require.Zero(t, b.turns.free)
	end()
	require.Equal(t, 1, b.turns.free)
	require.NoError(t, Watch(stream, 1000))
	require.Error(t, Watch(stream, 1<<30))
	watching.End()
	for reason, q := range b.quotas {
		require.Equal(t, New(Limits(config.Defaults().Smeshery.Budget), nil).quotas[reason], q, reason)
	}
}

// TestScheduler_IgnoreOccasionalDelays has one small call take long now and then, as on a
// busy machine.
func TestScheduler_IgnoreOccasionalDelays(t *testing.T) {
	turns := newScheduler(1)
	small, large := kind{method: "small"}, kind{method: "large"}
	for i := range 1000 {
		took := time.Millisecond
		if i%50 == 0 {
			took = 5 * time.Second
		}
		turns.chargeTurn(small, took)
		turns.chargeTurn(large, time.Duration(i%4)*100*time.Millisecond)
	}
	require.Less(t, turns.usualDuration["small"], 2*lightTurn)
	require.Greater(t, turns.usualDuration["large"], 100*time.Millisecond)
}

func TestScheduler_ForgetsInventedMethods(t *testing.T) {
	turns := newScheduler(1)
	for i := range 3 * maxMethods {
		turns.chargeTurn(kind{method: strconv.Itoa(i)}, time.Second)
	}
	require.LessOrEqual(t, len(turns.usualDuration), maxMethods)
}

func TestCommit_UnreadResponsesRefuseTheNextCallBeforeItsEffect(t *testing.T) {
	b, _ := newBudget(Limits{Requests: 2 * callCost, Answers: 1})
	ctx, call, err := b.Unary(t.Context(), addr(1), "", 0)
	require.NoError(t, err)
	Commit(ctx)
	read, err := call.Send(100)
	require.NoError(t, err)
	call.End()

	_, _, err = b.Unary(t.Context(), addr(1), "", 0)
	require.ErrorContains(t, err, "too many calls")
	read()
	_, _, err = b.Unary(t.Context(), addr(1), "", 0)
	require.NoError(t, err)
}
