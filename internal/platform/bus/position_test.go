package bus_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// followedServer is a server whose events a follower reads. After each event, the follower waits for the test.
type followedServer struct {
	*natstest.Server
	t              *testing.T
	volume         string
	stop           func()
	creator, state *bus.Conn
	ids            chan string
	proceed        chan struct{}
	ended          chan error
}

func startFollowed(t *testing.T, timeout time.Duration) *followedServer {
	needs.Time(t)
	t.Parallel()
	dir := t.TempDir()
	s := &followedServer{
		Server: natstest.New(t, dir), t: t, volume: filepath.Join(dir, "jetstream"),
		ids: make(chan string, 16), proceed: make(chan struct{}, 1), ended: make(chan error, 1),
	}
	s.stop = runProgram(t, s.Server)
	s.creator = connectTo(t, s.Server, contract.ActivationService)
	require.NoError(t, bus.EnsureStreams(t.Context(), s.creator))
	s.state = connectTo(t, s.Server, contract.StateService)
	reader := eventually(t,
		bus.Config{Service: contract.APIService, URL: s.URL, Credentials: s.Credentials, Timeout: timeout})
	go func() { s.ended <- bus.Follow(t.Context(), reader, contract.AllEvents(), bus.Position{}, s.handle) }()
	s.publish(1)
	require.Equal(t, "1", <-s.ids)
	return s
}

func (s *followedServer) handle(ctx context.Context, d bus.Delivery[contract.Event]) error {
	s.ids <- d.Message.ID
	select {
	case <-s.proceed:
	case <-ctx.Done():
	}
	return nil
}

func (s *followedServer) publish(ids ...int) {
	for _, id := range ids {
		messages := []bus.StreamMessage{event(s.t, id)}
		await(s.t, "the stream stores", func() bool { return s.state.Publish(s.t.Context(), messages)[0] == nil })
	}
}

// next returns the id of the follower's next event, or why it has ended.
func (s *followedServer) next() string {
	s.proceed <- struct{}{}
	select {
	case id := <-s.ids:
		return id
	case err := <-s.ended:
		return err.Error()
	case <-time.After(time.Minute):
		return "the follower is silent"
	}
}

func (s *followedServer) restart(change func() error) {
	s.stop()
	require.NoError(s.t, change())
	s.stop = runProgram(s.t, s.Server)
}

func TestFollow_ResumesAfterRestarts(t *testing.T) {
	s := startFollowed(t, 0)
	for i, id := range []string{"2", "3"} {
		s.restart(func() error { return nil })
		s.publish(i + 2)
		require.Equal(t, id, s.next())
		await(t, "activation starts again", func() bool { return bus.EnsureStreams(t.Context(), s.creator) == nil })
	}
}

func TestFollow_EndsWithALostVolume(t *testing.T) {
	s := startFollowed(t, 0)
	atxs := consume(t, connectTo(t, s.Server, contract.GossipService), contract.TopicATX)
	relay := func(body string) {
		require.NoError(t, s.creator.Publish(t.Context(), []bus.StreamMessage{stored(t, body, body)})[0])
		require.Equal(t, body, <-atxs)
	}
	relay("before")
	s.restart(func() error { return os.RemoveAll(s.volume) })
	s.publish(2, 3, 4)
	require.Contains(t, s.next(), "the stream was recreated")
	relay("after")
}

func TestRefill_NoticesALostVolume(t *testing.T) {
	s := startFollowed(t, 0)
	creations := make(chan time.Time, 8)
	running, ctx := actor.NewGroup(t.Context())
	defer running.Stop()
	running.Spawn(func() {
		bus.Refill(ctx, s.state, contract.GossipOutStream, func(_ context.Context, age time.Duration) error {
			creations <- time.Now().Add(-age)
			return nil
		})
	})
	<-creations
	lost := time.Now()
	s.restart(func() error { return os.RemoveAll(s.volume) })
	created := <-creations
	require.WithinRange(t, created, lost, time.Now())
}

func TestFollow_EndsWithADeletedStream(t *testing.T) {
	s := startFollowed(t, 0)
	require.NoError(t, s.creator.JetStream().DeleteStream(t.Context(), contract.EventsStream))
	require.Contains(t, s.next(), "the stream was recreated")
}

func TestFollow_EndsWithAnOlderVolume(t *testing.T) {
	t.Parallel()
	for reason, later := range map[string][]int{"the stream ends with 1": nil, "message 2 was replaced": {3, 4}} {
		t.Run(reason, func(t *testing.T) {
			s := startFollowed(t, 0)
			backup := t.TempDir()
			s.restart(func() error { return os.CopyFS(backup, os.DirFS(s.volume)) })
			s.publish(2)
			require.Equal(t, "2", s.next())
			s.restart(func() error {
				require.NoError(t, os.RemoveAll(s.volume))
				return os.CopyFS(s.volume, os.DirFS(backup))
			})
			s.publish(later...)
			require.Contains(t, s.next(), reason)
		})
	}
}

func TestFollow_EndsIfUnreadMessagesWereDeleted(t *testing.T) {
	s := startFollowed(t, 0)
	s.restart(func() error { return nil })
	s.publish(2, 3)
	stream, err := s.creator.JetStream().Stream(t.Context(), contract.EventsStream)
	require.NoError(t, err)
	small := stream.CachedInfo().Config
	small.MaxMsgs = 1
	_, err = s.creator.JetStream().UpdateStream(t.Context(), small)
	require.NoError(t, err)
	require.Contains(t, s.next(), "the stream begins with 3")
}

func TestFollow_EndsAfterALongOutage(t *testing.T) {
	s := startFollowed(t, time.Second)
	s.stop()
	require.Contains(t, s.next(), string(bus.Unavailable))
}

func TestFollow_EndsIfItsConsumersDeliverNothing(t *testing.T) {
	s := startFollowed(t, time.Second)
	s.restart(func() error {
		s.Configure(t, "%s", strings.ReplaceAll(accounts(t, keysOf(t, s.Server)), "MSG.NEXT", "OTHER"))
		return nil
	})
	s.publish(2)
	require.Contains(t, s.next(), string(bus.Unavailable))
}
