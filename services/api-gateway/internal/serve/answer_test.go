package serve

import (
	"net"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/stats"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
)

// TestEncode_CountsUntilItIsRead fills the quota of a client, who reads one answer and
// breaks the connection with the others.
func TestEncode_CountsUntilItIsRead(t *testing.T) {
	limits := budget.Limits(config.Defaults().Smeshery.Budget)
	limits.Answers = 10 << 20
	_, call, err := budget.New(limits, func(string) {}).Unary(t.Context(), &net.TCPAddr{}, "", 0)
	require.NoError(t, err)
	defer call.End()
	ctx := connectionWatch{}.TagConn(t.Context(), nil)
	message := wrapperspb.Bytes(make([]byte, 1<<20-100))
	var unread []answer // the garbage collector would free them, and so end their count
	send := func() (answer, error) {
		out, err := encode(ctx, call, message, 2<<20)
		if err != nil {
			return answer{}, err
		}
		unread = append(unread, out.(answer))
		return out.(answer), nil
	}
	first, err := send()
	require.NoError(t, err)
	wire, err := newCodec().Marshal(first)
	require.NoError(t, err)
	expected, err := proto.Marshal(message)
	require.NoError(t, err)
	require.Equal(t, expected, wire.Materialize())
	for err == nil {
		_, err = send()
	}
	require.Equal(t, codes.ResourceExhausted, status.Code(err))
	first.data.Free()
	_, err = send()
	require.NoError(t, err)
	_, err = send()
	require.Error(t, err)
	unread = nil // gRPC drops the buffers
	require.Eventually(t, func() bool {
		runtime.GC()
		_, err := send()
		return err == nil
	}, 10*time.Second, time.Millisecond)

	for err = nil; err == nil; {
		_, err = send()
	}
	connectionWatch{}.HandleConn(ctx, new(stats.ConnEnd))
	require.Eventually(t, func() bool {
		release, err := call.Send(len(unread) << 20)
		if err == nil {
			release()
		}
		return err == nil
	}, 10*time.Second, time.Millisecond, "the end of the connection needs no garbage collection")
	runtime.KeepAlive(unread)

	_, err = encode(ctx, call, message, 1<<10)
	require.ErrorContains(t, err, "trying to send message larger than max")
}

// stalledStream keeps its messages, as gRPC does for a client that reads nothing.
type stalledStream struct {
	grpc.ServerStream
	kept []answer
}

func (s *stalledStream) SendMsg(m any) error {
	s.kept = append(s.kept, m.(answer))
	return nil
}

func TestCounted_StalledStreamsLeaveRoomForTheirAddress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		limits := budget.Limits(config.Defaults().Smeshery.Budget)
		shared := budget.New(limits, func(reason string) { t.Errorf("rejected for %s", reason) })
		streams := make([]stalledStream, limits.Streams/2) // all that one address may have
		for i := range streams {
			ctx, call, err := shared.Stream(connectionWatch{}.TagConn(t.Context(), nil), &net.TCPAddr{}, "")
			require.NoError(t, err)
			t.Cleanup(connectionOf(ctx).end) // the garbage collector must not release anything in the bubble
			stream := newCounted(ctx, &streams[i], call, 1<<20)
			go func() {
				for err == nil {
					err = stream.SendMsg(wrapperspb.Bool(true))
				}
			}()
		}
		synctest.Wait()
		require.Len(t, streams[0].kept, maxUnread)

		streams[0].kept[0].data.Free()
		synctest.Wait()
		require.Len(t, streams[0].kept, maxUnread+1, "a stream goes on when its client reads")
	})
}
