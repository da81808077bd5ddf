package outbox_test

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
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
)

var schema = store.Schema{Name: "activation", Parts: []store.Part{outbox.Part()}}

// stream records published messages, except those that it rejects.
type stream struct {
	mu     sync.Mutex
	ids    []string
	bodies []string
	reject func(body string) bool
	why    error
	got    chan string
}

func (s *stream) Publish(_ context.Context, messages []bus.StreamMessage) []error {
	s.mu.Lock()
	defer s.mu.Unlock()
	errs := make([]error, len(messages))
	for i, m := range messages {
		if s.reject != nil && s.reject(string(m.Body)) {
			errs[i] = cmp.Or(s.why, errors.New("rejected"))
			continue
		}
		s.ids, s.bodies = append(s.ids, m.ID), append(s.bodies, string(m.Body))
		if s.got != nil {
			s.got <- string(m.Body)
		}
	}
	return errs
}

func add(t *testing.T, db *store.DB, bodies ...string) {
	t.Helper()
	require.NoError(t, store.InTx(t.Context(), db, func(tx pgx.Tx) error {
		messages := make([]contract.Outgoing, len(bodies))
		for i, b := range bodies {
			messages[i] = contract.Outgoing{Subject: "gossip.out.atx", Body: []byte(b)}
		}
		return outbox.AddTx(t.Context(), tx, messages...)
	}))
}

func relay(t *testing.T, db *store.DB, to outbox.Publisher, pollInterval time.Duration) *outbox.Relay {
	t.Helper()
	r := outbox.New(db, to, pollInterval, nil, prometheus.NewRegistry())
	return r
}

func TestRelay_PublishesInOrderOnce(t *testing.T) {
	t.Parallel()
	db := storetest.DB(t, schema)
	var want []string
	for i := range 25 {
		want = append(want, strconv.Itoa(i))
	}
	add(t, db, want...)
	s := &stream{}
	r := relay(t, db, s, time.Hour).InBatches(10)
	n, err := r.Flush(t.Context())
	require.NoError(t, err)
	require.Equal(t, 25, n)
	require.Equal(t, want, s.bodies)
	require.Equal(t, "activation.1.f4dbdf21", s.ids[0])
	n, err = r.Flush(t.Context())
	require.NoError(t, err)
	require.Zero(t, n)
}

func TestRelay_RestoredDatabaseRepeatsNoMessageID(t *testing.T) {
	t.Parallel()
	s := &stream{}
	for _, body := range []string{"before the restore", "after the restore"} {
		db := storetest.DB(t, schema)
		add(t, db, body)
		_, err := relay(t, db, s, time.Hour).Flush(t.Context())
		require.NoError(t, err)
	}
	require.NotEqual(t, s.ids[0], s.ids[1])
}

func TestRelay_CountsPendingRows(t *testing.T) {
	t.Parallel()
	db := storetest.DB(t, schema)
	registry := prometheus.NewPedanticRegistry()
	s := &stream{reject: func(body string) bool { return body != "sent" }}
	r := outbox.New(db, s, time.Hour, nil, registry)
	add(t, db, "a", "b", "c", "sent")
	_, err := r.InBatches(2).Flush(t.Context())
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- r.Run(ctx) }()
	require.Eventually(t, func() bool {
		return testutil.GatherAndCompare(registry, strings.NewReader(`
# HELP smeshery_activation_outbox_pending_rows Unpublished outbox rows.
# TYPE smeshery_activation_outbox_pending_rows gauge
smeshery_activation_outbox_pending_rows 3
`), "smeshery_activation_outbox_pending_rows") == nil
	}, 10*time.Second, time.Millisecond)
	cancel()
	require.NoError(t, <-ended)
}

func TestAddTx_RolledBack(t *testing.T) {
	t.Parallel()
	db := storetest.DB(t, schema)
	require.Error(t, store.InTx(t.Context(), db, func(tx pgx.Tx) error {
		return errors.Join(outbox.AddTx(t.Context(), tx, contract.Outgoing{Subject: "a"}), errors.New("no"))
	}))
	n, err := relay(t, db, &stream{}, time.Hour).Flush(t.Context())
	require.NoError(t, err)
	require.Zero(t, n)
}

func TestRelay_RejectedMessage(t *testing.T) {
	t.Parallel()
	db := storetest.DB(t, schema)
	add(t, db, "a", "bad", "b", "c")
	s := &stream{reject: func(b string) bool { return b == "bad" }}
	r := relay(t, db, s, time.Hour).InBatches(1)
	n, err := r.Flush(t.Context())
	require.NoError(t, err)
	require.Equal(t, 3, n)
	s.reject = nil
	n, err = r.Flush(t.Context())
	require.NoError(t, err)
	require.Equal(t, 1, n)
	require.Equal(t, []string{"a", "b", "c", "bad"}, s.bodies)
}

func TestRelay_StreamUnavailable(t *testing.T) {
	t.Parallel()
	db := storetest.DB(t, schema)
	add(t, db, "a")
	s := &stream{reject: func(string) bool { return true }, why: bus.Unavailable}
	r := relay(t, db, s, time.Hour)
	_, err := r.Flush(t.Context())
	require.ErrorIs(t, err, bus.Unavailable)
	s.reject = nil
	n, err := r.Flush(t.Context())
	require.NoError(t, err)
	require.Equal(t, 1, n)
}

// events is a publisher whose event stream blocks until release is closed.
type events struct {
	stream
	release chan struct{}
}

func (e *events) Publish(ctx context.Context, messages []bus.StreamMessage) []error {
	if string(messages[0].Body) == "event" {
		<-e.release
	}
	return e.stream.Publish(ctx, messages)
}

func TestRelay_EventsDelayNoOtherLane(t *testing.T) {
	t.Parallel()
	db := storetest.DB(t, schema)
	to := &events{stream: stream{got: make(chan string, 8)}, release: make(chan struct{})}
	event := contract.Outgoing{Subject: contract.Events(contract.StateService, "x").Subject(), Body: []byte("event")}
	proposal := contract.Outgoing{
		Subject: contract.GossipOut(contract.TopicProposal).Subject(), Body: []byte("proposal"),
	}
	atx := contract.Outgoing{Subject: contract.GossipOut(contract.TopicATX).Subject(), Body: []byte("atx")}
	put := func(m contract.Outgoing) {
		require.NoError(t, store.InTx(t.Context(), db, func(tx pgx.Tx) error {
			return outbox.AddTx(t.Context(), tx, event, m)
		}))
	}
	put(proposal)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error)
	r := relay(t, db, to, time.Hour)
	go func() { ended <- r.Run(ctx) }()
	require.Equal(t, "proposal", <-to.got)
	put(atx)
	r.Notify()
	require.Equal(t, "atx", <-to.got)
	close(to.release)
	require.Equal(t, "event", <-to.got)
	require.Equal(t, "event", <-to.got)
	cancel()
	require.NoError(t, <-ended)
}

func TestRelay_NotifyAndPoll(t *testing.T) {
	t.Parallel()
	db := storetest.DB(t, schema)
	s := &stream{got: make(chan string, 8)}
	r := relay(t, db, s, 20*time.Millisecond)
	add(t, db, "before")
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- r.Run(ctx) }()
	require.Equal(t, "before", <-s.got)
	add(t, db, "without notify")
	require.Equal(t, "without notify", <-s.got)
	add(t, db, "with notify")
	r.Notify()
	require.Equal(t, "with notify", <-s.got)
	cancel()
	require.NoError(t, <-ended)
}

// A relay that crashes after publishing publishes again; the stream drops the duplicate.
func TestRelay_CrashBeforeMark(t *testing.T) {
	t.Parallel()
	db := storetest.DB(t, schema)
	server, err := bus.StartServer(bus.ServerConfig{StoreDir: t.TempDir()})
	require.NoError(t, err)
	t.Cleanup(server.Stop)
	connect := func(service string) *bus.Conn {
		c, err := bus.Connect(bus.Config{Service: service, Server: server}, bus.Deps{})
		require.NoError(t, err)
		t.Cleanup(c.Close)
		return c
	}
	conn := connect(contract.ActivationService)
	atx := func(body string) string {
		out, err := contract.GossipOut(contract.TopicATX).Outgoing([]byte(body))
		require.NoError(t, err)
		return string(out.Body)
	}

	add(t, db, atx("a"), atx("b"))
	lost := relay(t, db, crashing{conn, db}, time.Hour)
	n, err := lost.Flush(t.Context())
	require.NoError(t, err)
	require.Zero(t, n)
	n, err = relay(t, db, conn, time.Hour).Flush(t.Context())
	require.NoError(t, err)
	require.Equal(t, 2, n)
	add(t, db, atx("end"))
	_, err = relay(t, db, conn, time.Hour).Flush(t.Context())
	require.NoError(t, err)

	ctx, cancel := context.WithCancel(t.Context())
	var got []string
	require.NoError(t, bus.Consume(ctx, connect(contract.GossipService), contract.GossipOut(contract.TopicATX),
		bus.ConsumerConfig{Durable: "gossip"},
		func(_ context.Context, d bus.Delivery[[]byte]) error {
			if got = append(got, string(d.Message)); slices.Contains(got, "end") {
				cancel()
			}
			return nil
		}))
	require.Equal(t, []string{"a", "b", "end"}, got)
}

// crashing publishes, but returns errors, so that no row is marked as sent.
type crashing struct {
	conn *bus.Conn
	db   *store.DB
}

func (c crashing) Publish(ctx context.Context, messages []bus.StreamMessage) []error {
	errs := c.conn.Publish(ctx, messages)
	for i := range errs {
		errs[i] = errors.Join(errs[i], errors.New("crashed"))
	}
	return errs
}

func TestRelay_RetriesWithoutItsPoll(t *testing.T) {
	t.Parallel()
	db, tries := storetest.DB(t, schema), 0
	s := &stream{got: make(chan string, 2), reject: func(string) bool { tries++; return tries == 2 }}
	r := relay(t, db, s, time.Hour)
	running, ctx := actor.NewGroup(t.Context())
	defer running.Stop()
	running.Go(func() error { return r.Run(ctx) })
	for _, body := range []string{"first", "rejected once"} {
		add(t, db, body)
		r.NotifyOf(contract.Outgoing{Subject: "gossip.out.atx"})
		require.Equal(t, body, <-s.got)
	}
}
