package outbox_test

import (
	"context"
	"math"
	"strconv"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/feed"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/network"
)

func (w *world) read(from uint64) []feed.Entry {
	w.Helper()
	entries, err := feed.Read(w.Context(), w.db, from, 1000)
	require.NoError(w, err)
	return entries
}

func bodies(entries []feed.Entry) (all []string) {
	for _, entry := range entries {
		all = append(all, string(entry.Body))
	}
	return all
}

// append adds an event to the feed, and returns the position after it.
func (w *world) append(body string) uint64 {
	w.Helper()
	w.add(event(body))
	require.Equal(w, 1, w.flush())
	last, err := feed.Last(w.Context(), w.db)
	require.NoError(w, err)
	return last + 1
}

func (w *world) requireLost(position uint64) {
	w.Helper()
	_, err := feed.Read(w.Context(), w.db, position, 1)
	require.ErrorIs(w, err, feed.ErrPositionLost)
}

func (w *world) asAdmin(sql string, args ...any) {
	w.Helper()
	require.NoError(w, store.Exec(w.Context(), storetest.Open(w, w.url, ""), sql, args...))
}

// Two replicas of each of two services relay, while a reader follows the notifications.
func TestFeed_HasEachEventOnce(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	var notified actor.Signal
	_, err := bus.Wake(t.Context(), w.connect(contract.APIService), contract.NewEvents(), notified.Notify)
	require.NoError(t, err)
	const perWriter = 50
	writers, ctx := actor.NewGroup(t.Context())
	var expected []string
	for n, service := range []string{"activation", "activation", "state", "state"} {
		db := storetest.Open(t, w.url, service)
		r := outbox.New(db, w.connect(service), time.Hour, nil, nil).InBatches(3)
		w.run(r)
		for i := range perWriter {
			expected = append(expected, strconv.Itoa(n*perWriter+i))
		}
		own := expected[n*perWriter:]
		writers.Go(func() error {
			for _, body := range own {
				err := store.InTx(ctx, db, func(tx pgx.Tx) error { return outbox.AddTx(ctx, tx, event(body)) })
				if err != nil {
					return err
				}
				r.NotifyOfEvents()
			}
			return nil
		})
	}
	reading, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var got []string
	var position uint64
	for len(got) < len(expected) {
		require.NoError(t, notified.Sleep(reading, actor.Never))
		for _, entry := range w.read(position) {
			got = append(got, string(entry.Body))
			position = entry.Seq + 1
		}
	}
	require.NoError(t, writers.Wait())
	require.ElementsMatch(t, expected, got)
}

func TestFeed_RetainsEnoughWithMainnetsTimes(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	clock := storetest.Clock(t, w.url)
	afterFirst := w.append("first")
	// An identity has no event between its registration and the end of its next gap.
	n := network.Mainnet()
	epoch := n.LayerDuration * time.Duration(n.LayersPerEpoch)
	clock.Elapse(epoch + n.Poet.CycleGap)
	w.append("second")
	require.Equal(t, []string{"first", "second"}, bodies(w.read(feed.Oldest)))
	clock.Elapse(epoch)
	w.append("third")
	require.Equal(t, []string{"second", "third"}, bodies(w.read(feed.Oldest)))
	require.Equal(t, []string{"second", "third"}, bodies(w.read(afterFirst)))
	w.requireLost(afterFirst - 1)
}

func TestFeed_IsBoundedInBytes(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.asAdmin("UPDATE events.head SET max_bytes = 4")
	afterA := w.append("aa")
	afterB := w.append("bb")
	w.append("cc")
	require.Equal(t, []string{"bb", "cc"}, bodies(w.read(afterA)))
	w.append("dd")
	w.requireLost(afterA)
	require.Equal(t, []string{"cc", "dd"}, bodies(w.read(afterB)))
	w.append("larger than the limit")
	require.Equal(t, []string{"larger than the limit"}, bodies(w.read(feed.Oldest)))
}

func TestFeed_PositionIsLostWithTheEventsBeforeIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	afterKept := w.append("kept")
	afterLost := w.append("lost in a restore")
	w.asAdmin("DELETE FROM events.feed WHERE seq >= $1", afterKept)
	w.asAdmin("UPDATE events.head SET last_seq = $1", afterKept-1)
	w.requireLost(afterLost)
	w.append("new")
	w.append("newer")
	w.requireLost(afterLost)
	require.Equal(t, []string{"new", "newer"}, bodies(w.read(afterKept)))
	w.requireLost(12345) // of release 0.4.0, whose streams counted from 1
	w.requireLost(math.MaxUint64)
}

func TestFeed_CanOnlyBeAppendedToAndOnlyByWriters(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	const insufficientPrivilege = "42501"
	for _, sql := range []string{"DELETE FROM events.feed", "SELECT FROM events.head FOR UPDATE"} {
		require.Equal(t, insufficientPrivilege, store.Code(store.Exec(t.Context(), w.db, sql)), sql)
	}
	mayAppend, err := store.Query[bool](t.Context(), w.db,
		"SELECT has_function_privilege($1, 'events.append(bytea[])', 'EXECUTE')", store.ReaderRole).One()
	require.NoError(t, err)
	require.False(t, mayAppend)
}
