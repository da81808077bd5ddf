package outbox_test

import (
	"context"
	"errors"
	"io/fs"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
)

func schemaOf(service string) store.Schema {
	return store.Schema{Name: service, Parts: []store.Part{outbox.Part()}}
}

// world has the outbox of activation, and NATS.
type world struct {
	*testing.T
	url    string
	db     *store.DB
	server *bus.Server
}

func newWorld(t *testing.T) *world {
	return worldOn(t, storetest.URL(t, schemaOf("activation"), schemaOf("state")))
}

func worldOn(t *testing.T, url string) *world {
	server, err := bus.StartServer(bus.ServerConfig{})
	require.NoError(t, err)
	t.Cleanup(server.Stop)
	return &world{t, url, storetest.Open(t, url, "activation"), server}
}

func (w *world) connect(service string) *bus.Conn {
	c, err := bus.Connect(bus.Config{Service: service, Server: w.server}, bus.Deps{})
	require.NoError(w, err)
	w.Cleanup(c.Close)
	return c
}

func (w *world) relay(poll time.Duration) *outbox.Relay {
	return outbox.New(w.db, w.connect(contract.ActivationService), poll, nil, nil)
}

func (w *world) run(r *outbox.Relay) {
	running, ctx := actor.NewGroup(w.Context())
	w.Cleanup(running.Stop)
	running.Go(func() error { return r.Run(ctx) })
}

func (w *world) flush() int {
	w.Helper()
	n, err := w.relay(time.Hour).InBatches(10).DeliverAll(w.Context())
	require.NoError(w, err)
	return n
}

func (w *world) add(messages ...contract.Outgoing) {
	w.Helper()
	require.NoError(w, store.InTx(w.Context(), w.db, func(tx pgx.Tx) error {
		return outbox.AddTx(w.Context(), tx, messages...)
	}))
}

func (w *world) atx(body string) contract.Outgoing {
	message, err := contract.GossipOut(contract.TopicATX).Outgoing([]byte(body))
	require.NoError(w, err)
	return message
}

func event(body string) contract.Outgoing {
	return contract.Outgoing{Subject: "events.activation.x", Body: []byte(body)}
}

func (w *world) published() <-chan []byte {
	return natstest.Published(w, w.connect(contract.GossipService), contract.TopicATX)
}

// serveNetwork replies for gossip with a network that takes as many messages as room says.
func (w *world) serveNetwork(room *atomic.Int32) <-chan string {
	published := make(chan string, 64)
	_, err := bus.Serve(w.Context(), w.connect(contract.GossipService), contract.Publish(contract.TopicATX),
		bus.Queue{Length: 8}, func(_ context.Context, r contract.PublishRequest) (contract.PublishReply, error) {
			done := min(len(r.Messages), int(room.Load()))
			room.Add(int32(-done))
			for _, message := range r.Messages[:done] {
				published <- string(message.Body)
			}
			return contract.PublishReply{Done: uint32(done), Refusal: "no peers"}, nil
		})
	require.NoError(w, err)
	return published
}

func TestRelay_PublishesInOrderOnce(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	published := w.published()
	for i := range 25 {
		w.add(w.atx(strconv.Itoa(i)))
	}
	require.Equal(t, 25, w.flush())
	for i := range 25 {
		require.Equal(t, strconv.Itoa(i), string(<-published))
	}
	require.Zero(t, w.flush())
}

func TestRelay_KeepsARowUntilGossipHasIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.add(w.atx("a"), w.atx("b"), w.atx("c"), event("e"))
	r := w.relay(time.Hour)
	n, err := r.DeliverAll(t.Context())
	require.ErrorIs(t, err, bus.Unavailable)
	require.Equal(t, 1, n, "the event does not wait for gossip")

	var room atomic.Int32
	room.Store(1)
	published := w.serveNetwork(&room)
	n, err = r.DeliverAll(t.Context())
	require.ErrorIs(t, err, bus.ErrRefused)
	require.Equal(t, 1, n)
	room.Store(9)
	require.Equal(t, 2, w.flush())
	require.Equal(t, []string{"a", "b", "c"}, []string{<-published, <-published, <-published})
	require.Empty(t, published)
}

func TestRelay_DropsOldMessagesOnlyAfterFailingForAsLong(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.add(w.atx("old"))
	require.NoError(t, store.Exec(t.Context(), w.db, "UPDATE outbox SET created_at = created_at - interval '1 day'"))
	failTwice := func(r *outbox.Relay) (left int) {
		for range 2 {
			_, err := r.DeliverAll(t.Context())
			require.ErrorIs(t, err, bus.Unavailable)
		}
		require.NoError(t, w.db.QueryRow(t.Context(), "SELECT count(*) FROM outbox").Scan(&left))
		return left
	}
	require.Equal(t, 1, failTwice(w.relay(time.Hour)))
	require.Zero(t, failTwice(w.relay(time.Hour).ExpiringAfter(time.Nanosecond)))
}

func TestRelay_CountsPendingRows(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	registry := prometheus.NewPedanticRegistry()
	w.add(w.atx("a"), w.atx("b"), w.atx("c"), event("moved"))
	w.run(outbox.New(w.db, w.connect(contract.ActivationService), time.Hour, nil, registry))
	require.Eventually(t, func() bool {
		return testutil.GatherAndCompare(registry, strings.NewReader(`
# HELP smeshery_activation_outbox_pending_rows Unpublished outbox rows.
# TYPE smeshery_activation_outbox_pending_rows gauge
smeshery_activation_outbox_pending_rows 3
`), "smeshery_activation_outbox_pending_rows") == nil
	}, 20*time.Second, time.Millisecond)
}

func TestAddTx_RolledBack(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	require.Error(t, store.InTx(t.Context(), w.db, func(tx pgx.Tx) error {
		return errors.Join(outbox.AddTx(t.Context(), tx, event("a")), errors.New("no"))
	}))
	require.Zero(t, w.flush())
}

func TestRelay_NotifyAndPoll(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	published := w.published()
	r := w.relay(20 * time.Millisecond)
	w.add(w.atx("before"))
	w.run(r)
	require.Equal(t, "before", string(<-published))
	w.add(w.atx("without notify"))
	require.Equal(t, "without notify", string(<-published))
	w.add(w.atx("with notify"))
	r.Notify()
	require.Equal(t, "with notify", string(<-published))
}

func TestRelay_RetriesWithoutItsPoll(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	var room atomic.Int32
	room.Store(1)
	published := w.serveNetwork(&room)
	r := w.relay(time.Hour)
	w.run(r)
	w.add(w.atx("first"), w.atx("refused once"))
	r.Notify()
	require.Equal(t, "first", <-published)
	room.Store(1)
	require.Equal(t, "refused once", <-published)
}

// Release 0.4.0 marked a row as sent when a stream of NATS had it.
func TestMigration_DeliversWhatOnlyNATSMayHaveHad(t *testing.T) {
	t.Parallel()
	const first = "0001_outbox.up.sql"
	sql, err := fs.ReadFile(outbox.Part().Files, first)
	require.NoError(t, err)
	old := store.Part{Name: "outbox", Files: fstest.MapFS{first: {Data: sql}}}
	url := storetest.URL(t, store.Schema{Name: "activation", Parts: []store.Part{old}})
	admin, err := store.Connect(t.Context(), url)
	require.NoError(t, err)
	require.NoError(t, store.Exec(t.Context(), admin, `INSERT INTO activation.outbox (subject, body, sent_at) VALUES
		('gossip.out.atx', '\x0a0161', now()), ('gossip.out.atx', '\x0a0162', NULL),
		('gossip.round.proposal', '', NULL),
		('events.activation.x', 'sent', now()), ('events.activation.x', 'unsent', NULL)`))
	require.NoError(t, admin.Close(t.Context()))
	require.NoError(t, store.Migrate(t.Context(), url, schemaOf("activation")))

	w := worldOn(t, url)
	published := w.published()
	require.Equal(t, 5, w.flush())
	require.Equal(t, "ab", string(<-published)+string(<-published))
	require.Equal(t, []string{"sent", "unsent"}, bodies(w.read(0)))
}
