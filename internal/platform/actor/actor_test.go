package actor_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

func box[T any](t testing.TB, length int, o actor.Overflow, dropped func(T)) *actor.Mailbox[T] {
	t.Helper()
	m, err := actor.NewMailbox(actor.MailboxConfig[T]{Length: length, Overflow: o, Dropped: dropped})
	require.NoError(t, err)
	return m
}

func TestNewMailbox_InvalidConfig(t *testing.T) {
	for name, c := range map[string]actor.MailboxConfig[int]{
		"length": {Overflow: actor.Block}, "overflow policy": {Length: 1}, "Size": {
			Length: 1, Overflow: actor.Reject, Bytes: 1,
		},
	} {
		_, err := actor.NewMailbox(c)
		require.ErrorContains(t, err, name)
	}
}

func TestMailbox_BlockWaitsForRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := box[int](t, 1, actor.Block, nil)
		require.NoError(t, m.Send(t.Context(), 1))
		put := false
		go func() { _ = m.Send(t.Context(), 2); put = true }()
		synctest.Wait()
		require.False(t, put)
		v, err := m.Receive(t.Context())
		require.NoError(t, err)
		require.Equal(t, 1, v)
		synctest.Wait()
		require.True(t, put)

		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		require.ErrorIs(t, m.Send(ctx, 3), context.DeadlineExceeded)
		require.Equal(t, time.Minute, m.Stats().Oldest)
	})
}

func TestMailbox_ReceiveWaitsUntilClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := box[int](t, 4, actor.Reject, nil)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err := m.Receive(ctx)
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.NoError(t, m.Send(t.Context(), 1))
		m.Close()
		require.ErrorIs(t, m.Send(t.Context(), 2), actor.ErrClosed)
		v, err := m.Receive(t.Context())
		require.NoError(t, err)
		require.Equal(t, 1, v)
		_, err = m.Receive(t.Context())
		require.ErrorIs(t, err, actor.ErrClosed)
	})
}

// model is a simple implementation of Mailbox.
type model struct {
	length, bytes     int
	policy            actor.Overflow
	in                []int
	dropped, rejected int
}

func (m *model) size() (sum int) {
	for _, v := range m.in {
		sum += v
	}
	return sum
}

func (m *model) send(v int) error {
	full := func() bool { return len(m.in) >= m.length || (len(m.in) > 0 && m.size()+v > m.bytes) }
	for full() {
		if m.policy == actor.Reject {
			m.rejected++
			return actor.ErrFull
		}
		m.in = m.in[1:]
		m.dropped++
	}
	m.in = append(m.in, v)
	return nil
}

func TestMailbox_MatchesModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		want := &model{
			length: rapid.IntRange(1, 20).Draw(t, "length"),
			bytes:  rapid.IntRange(1, 60).Draw(t, "bytes"),
			policy: rapid.SampledFrom([]actor.Overflow{actor.Reject, actor.DropOldest}).Draw(t, "policy"),
		}
		drops := 0
		got, err := actor.NewMailbox(actor.MailboxConfig[int]{
			Length: want.length, Overflow: want.policy, Bytes: want.bytes,
			Size: func(v int) int { return v }, Dropped: func(int) { drops++ },
		})
		require.NoError(t, err)
		t.Repeat(map[string]func(*rapid.T){
			"send": func(t *rapid.T) {
				v := rapid.IntRange(0, 10).Draw(t, "v")
				require.Equal(t, want.send(v), got.Send(context.Background(), v))
			},
			"receive": func(t *rapid.T) {
				if len(want.in) == 0 {
					return
				}
				buf := make([]int, rapid.IntRange(1, 5).Draw(t, "n"))
				n, err := got.ReceiveBatch(context.Background(), buf)
				require.NoError(t, err)
				require.Equal(t, want.in[:n], buf[:n])
				require.Equal(t, min(len(buf), len(want.in)), n)
				want.in = want.in[n:]
			},
			"": func(t *rapid.T) {
				s := got.Stats()
				require.Equal(t, []int{len(want.in), want.size(), want.dropped, want.rejected},
					[]int{s.Length, s.Bytes, int(s.Dropped), int(s.Rejected)})
				require.Equal(t, want.dropped, drops)
			},
		})
	})
}

func TestMailbox_ConcurrentSenders(t *testing.T) {
	m := box[int](t, 3, actor.Block, nil)
	var senders sync.WaitGroup
	for i := range 8 {
		senders.Go(func() {
			for j := range 100 {
				require.NoError(t, m.Send(t.Context(), i*100+j))
			}
		})
	}
	go func() { senders.Wait(); m.Close() }()
	seen := map[int]bool{}
	last := map[int]int{}
	for {
		v, err := m.Receive(t.Context())
		if err != nil {
			break
		}
		if before, ok := last[v/100]; ok {
			require.Less(t, before, v, "messages of one sender stay in order")
		}
		last[v/100], seen[v] = v, true
	}
	require.Len(t, seen, 800)
}

func TestSupervisor_RestartsFromPersistedData(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := actor.NewSupervisor(actor.Backoff{Initial: time.Second, Max: 4 * time.Second, ResetAfter: time.Hour}, nil,
			nil)
		m := box[int](t, 10, actor.Reject, nil)
		persisted, starts := 0, 0
		require.NoError(t, s.Go(t.Context(), "adder", func(ctx context.Context) error {
			starts++
			for sum := persisted; ; persisted = sum {
				v, err := m.Receive(ctx)
				switch {
				case err != nil:
					return actor.ErrDone
				case v == -1:
					return errors.New("database")
				case v == -2:
					panic("bug")
				}
				sum += v
			}
		}))
		for _, v := range []int{1, -1, 2, -2, 3} {
			require.NoError(t, m.Send(t.Context(), v))
		}
		m.Close()
		s.Wait()
		require.Equal(t, 6, persisted)
		require.Equal(t, 3, starts)
		require.EqualValues(t, 2, s.Restarts())
	})
}

func TestSupervisor_Backoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := actor.NewSupervisor(actor.Backoff{Initial: time.Second, Max: 4 * time.Second, ResetAfter: time.Minute},
			nil, nil)
		began, runs := time.Now(), []time.Duration(nil)
		ended := time.Now()
		require.NoError(t, s.Go(t.Context(), "x", func(context.Context) error {
			runs = append(runs, time.Since(ended))
			switch len(runs) {
			case 6:
				<-time.After(2 * time.Minute) // virtual
			case 8:
				return actor.ErrDone
			}
			ended = time.Now()
			return errors.New("again")
		}))
		s.Wait()
		require.Len(t, runs, 8)
		for i, seconds := range []int{0, 1, 2, 4, 4, 4, 1, 2} {
			most := time.Duration(seconds) * time.Second
			require.LessOrEqual(t, runs[i], most, i)
			require.GreaterOrEqual(t, runs[i], most/2, i)
		}
		require.Less(t, time.Since(began), 3*time.Minute)
	})
}

func TestSupervisor_StopAndWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := actor.NewSupervisor(actor.DefaultBackoff(), nil, nil)
		ended := map[string]bool{}
		var mu sync.Mutex
		wait := func(name string) func(context.Context) error {
			return func(ctx context.Context) error {
				<-ctx.Done()
				<-time.After(time.Second) // cleanup, in virtual time
				mu.Lock()
				defer mu.Unlock()
				ended[name] = true
				return ctx.Err()
			}
		}
		ctx, cancel := context.WithCancel(t.Context())
		require.NoError(t, s.Go(ctx, "a", wait("a")))
		require.NoError(t, s.Go(ctx, "b", wait("b")))
		require.ErrorIs(t, s.Go(ctx, "a", wait("a")), actor.ErrExists)
		s.Stop("a")
		require.True(t, ended["a"])
		s.Stop("unknown")
		require.Equal(t, []string{"b"}, s.Names())
		cancel()
		s.Wait()
		require.True(t, ended["b"])
		require.ErrorIs(t, s.Go(ctx, "c", wait("c")), actor.ErrClosed)
		require.Zero(t, s.Restarts())
	})
}

func TestSupervisor_StopDuringBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := actor.NewSupervisor(actor.Backoff{Initial: time.Hour, Max: time.Hour}, nil, nil)
		require.NoError(t, s.Go(t.Context(), "x", func(context.Context) error { return errors.New("no") }))
		synctest.Wait()
		began := time.Now()
		s.Stop("x")
		require.Zero(t, time.Since(began))
	})
}

func BenchmarkMailbox(b *testing.B) {
	m := box[int](b, 1024, actor.Block, nil)
	b.ReportAllocs()
	go func() {
		for range b.N {
			_ = m.Send(context.Background(), 1)
		}
		m.Close()
	}()
	b.ResetTimer()
	buf := make([]int, 64)
	for {
		if _, err := m.ReceiveBatch(context.Background(), buf); err != nil {
			return
		}
	}
}
