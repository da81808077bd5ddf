package smeshing

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/clock/clocktest"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	guardmetrics "github.com/smeshery/smeshery/services/activation/internal/metrics"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets/poetstest"
	"github.com/smeshery/smeshery/services/activation/internal/validator/intake"
	"github.com/smeshery/smeshery/services/activation/internal/validator/verifying"
)

var schema = store.Schema{Name: "activation", Parts: []store.Part{outbox.Part(), lease.Part(), db.Part()}}

// testNetwork is fastnet with labels that cost nothing.
func testNetwork() network.Params {
	n := network.Fastnet()
	n.Genesis.Time = time.Unix(1_700_000_000, 0).UTC()
	n.RegossipATXInterval = 0
	return n
}

func postParams(n *network.Params) post.Params {
	return post.Params{
		MinNumUnits: n.Post.MinNumUnits, MaxNumUnits: n.Post.MaxNumUnits, LabelsPerUnit: n.Post.LabelsPerUnit,
		K1: n.Post.K1, K2: n.Post.K2, K3: n.Post.K3, PowDifficulty: n.Post.PowDifficulty,
		Scrypt: post.Scrypt{N: uint64(n.Post.ScryptN), R: 1, P: 1},
	}
}

// site is what outlives processes: PoETs, disks, and time.
type site struct {
	network network.Params
	clock   *clocktest.Manual
	poets   []*poetstest.Server
	disk    *disk
	keys    []signing.Key
	// homes are the directories of keys of the nodes, by their databases.
	homes map[*store.DB]string
	// intercept, if set, sees each request to a PoET or certifier first, in the goroutine that sends it.
	intercept func(*http.Request) error
	// others are the addresses of more PoETs, which need not accept registrations.
	others []string
	// verifier replaces the verification of PoST proofs, if set.
	verifier intake.PostVerifier
	// unlisted is set while the node lacks the lists of the current epoch.
	unlisted atomic.Bool
	// doubted is set while the peers contradict the clock.
	doubted atomic.Bool
	// behind is set while the node is not synced.
	behind atomic.Bool
	// alone is set while the node has no peers, and unwitnessed while none of its peers is in the network.
	alone, unwitnessed atomic.Bool
	// slots are the registrations that a PoET gets at a time.
	slots      int
	retryDelay time.Duration
}

// RoundTrip implements http.RoundTripper.
func (p *site) RoundTrip(r *http.Request) (*http.Response, error) {
	if p.intercept != nil {
		if err := p.intercept(r); err != nil {
			return nil, err
		}
	}
	return transport.RoundTrip(r)
}

var transport = &http.Transport{MaxIdleConnsPerHost: 64}

func newSite(t testing.TB, n network.Params, identities int, leaves ...uint64) *site {
	p := &site{network: n, clock: clocktest.At(n.Genesis.Time), disk: newDisk(t, postParams(&n)), slots: 64}
	p.homes = make(map[*store.DB]string)
	for _, l := range leaves {
		p.poets = append(p.poets, poetstest.Start(t, p.clock, &n, l))
	}
	for i := range identities {
		p.keys = append(p.keys, signing.NewKey([32]byte{byte(i), byte(i >> 8), 9}))
	}
	return p
}

func (p *site) addresses() (out []string) {
	for _, s := range p.poets {
		out = append(out, s.URL)
	}
	return out
}

// newGuard returns one of the node with a database.
func (p *site) newGuard(t testing.TB, db *store.DB, terms guard.Terms) *guard.Guard {
	if p.homes[db] == "" {
		p.homes[db] = t.TempDir()
	}
	metrics := guardmetrics.New(nil)
	g := guard.New(guard.Config{Network: p.network, Keys: p.homes[db]},
		guard.Deps{
			DB: db, Terms: terms, Log: slog.New(slog.DiscardHandler), Metrics: metrics, Now: p.clock.Now,
			HasEvidence: func(signing.Reason) bool { return true },
		})
	g.Add(p.keys...)
	return g
}

// process is one activation's smeshing.
type process struct {
	*site
	*Smesher
	db     *store.DB
	leases *lease.Holder
	guard  *guard.Guard
	stop   func()
}

func (p *site) start(t testing.TB, db *store.DB, change func(*Config), hook func(string) error) *process {
	t.Helper()
	return p.startWith(t, db, p.disk, change, hook)
}

func (p *site) startWith(
	t testing.TB, db *store.DB, provider PostProvider, change func(*Config), hook func(string) error,
) *process {
	t.Helper()
	metrics := guardmetrics.New(nil)
	leases, err := lease.New(db, lease.Config{
		Process: lease.Process{Replica: "test", ExclusiveID: "one", LeaseTTL: time.Hour},
	}, nil)
	require.NoError(t, err)
	prefix := p.network.Genesis.ID()
	g := p.newGuard(t, db, leases)
	require.NoError(t, g.Generated(t.Context(), g.All()...))
	for _, k := range p.keys {
		leases.Request(guard.LeaseName(k.NodeID()))
	}
	require.NoError(t, leases.Renew(t.Context()))
	_, err = db.Exec(t.Context(), "DELETE FROM steps") // earlier steps must not move the clock
	require.NoError(t, err)
	verifier, err := post.NewVerifier(postParams(&p.network), noPow{}, 2)
	require.NoError(t, err)
	var verify intake.PostVerifier = intake.CPU{
		Verifier: verifier, Pool: verifying.New(verifier, verifying.Config{Workers: 2}), Seed: []byte("seed"),
	}
	if p.verifier != nil {
		verify = p.verifier
	}
	in := intake.New(db, intake.Config{
		Rules:        &atx.Rules{Params: atx.ParamsOf(&p.network), Verifier: signing.NewVerifier(prefix[:])},
		PostVerifier: verify, IsLocal: g.HasKey, Metrics: metrics,
	})
	w := &process{site: p, db: db, leases: leases, guard: g}
	log := slog.New(slog.DiscardHandler)
	if os.Getenv("SMESHING_LOG") != "" {
		log = slog.New(slog.NewTextHandler(os.Stderr, nil))
	}
	cfg := Config{
		Network: p.network, Coinbase: wire.Address{1, 2, 3},
		Schedules:  schedule.Only(&p.network, slices.Concat(p.others, p.addresses())...),
		Activation: settings.Activation{InitKeys: keyfile.Patterns{"*"}}, RetryInterval: time.Second, Keys: p.homes[db],
	}
	if change != nil {
		change(&cfg)
	}
	servers, err := poets.New(cfg.Schedules.All, poets.Config{
		RequestTimeout: time.Minute, Registrations: p.slots, PowWorkers: 1, Transport: p,
		Certifier: settings.CertifierClient{MaxRetries: 5, RetryDelay: time.Hour, MaxRetryDelay: time.Hour},
		PoetClient: settings.PoetClient{
			InfoTTL: time.Minute, PowParamsTTL: time.Minute, MaxRetries: 1,
			RetryDelay: max(p.retryDelay, time.Millisecond),
		},
	}, poets.Deps{
		Now: p.clock.Now, Log: log, Certificates: Certificates{DB: db},
		Store: func(ctx context.Context, ref wire.PoetProofRef, encoded []byte) error {
			results, err := in.Poets(ctx, []intake.PoetItem{{Ref: ref, Blob: encoded}})
			if err == nil {
				err = results[0]
			}
			return err
		},
		Downloaded: func(a, r string, l uint64) { w.ReportDownload(a, r, l) },
	})
	require.NoError(t, err)
	cfg.Reconcile = cmp.Or(cfg.Reconcile, 100*time.Millisecond)
	cfg.RetryInterval = cmp.Or(cfg.RetryInterval, 25*time.Second)
	w.Smesher, err = New(cfg, Deps{
		DB: db, PostProvider: provider, PostVerifier: verify, Intake: in, PoETs: servers, Sign: g.Sign,
		Held: g.Terms, Clock: p.clock.Clock(), Log: log, NotifyOutbox: func() {},
		Synced:         func() bool { return !p.behind.Load() },
		Registry:       prometheus.NewPedanticRegistry(),
		ClockDoubted:   p.doubted.Load,
		IsAlone:        p.alone.Load,
		AwaitsEvidence: p.unwitnessed.Load,
		HasCurrentATXs: func() bool { return !p.behind.Load() && !p.unlisted.Load() },
	})
	require.NoError(t, err)
	if hook != nil {
		w.failpoint = hook
	}
	ctx, cancel := context.WithCancel(context.Background())
	var group sync.WaitGroup
	group.Go(func() { _ = w.Run(ctx) })
	w.stop = sync.OnceFunc(func() { cancel(); group.Wait() })
	t.Cleanup(w.stop)
	return w
}

// drive moves the clock from one wait to the next until done. It moves only when all identities
// wait for it.
func (w *process) drive(t testing.TB, done func() bool) {
	t.Helper()
	require.Eventually(t, func() bool {
		if done() {
			return true
		}
		if next, ok := w.next(t); ok {
			w.clock.Set(next)
		}
		return false
	}, 2*time.Minute, time.Millisecond)
}

// next returns when the next wait ends, if all identities wait for the clock.
func (w *process) next(t testing.TB) (time.Time, bool) {
	steps, err := read.Steps(t.Context(), w.db)
	require.NoError(t, err)
	now := w.clock.Now()
	var next time.Time
	for _, s := range steps {
		at := now.Add(20 * time.Millisecond)
		switch waits := s.Step == read.StepWaitWindow || s.Step == read.StepWaitPoet ||
			s.Step == read.StepWaitPublish; {
		case s.Message != "":
			// It may be working again: the message stays until the next step. So advance slowly.
			at = now.Add(100 * time.Millisecond)
		case !waits:
			return now, false
		case s.Step == read.StepWaitPoet && len(w.poets) > 1 && w.asksPoets(t, &s, now):
			return now, false
		case now.After(s.Until.Add(time.Second)) && !w.mayPollPoet(&s):
			return now, false // its timer has fired, and it has not stored its next step yet
		case s.Until.After(now):
			at = s.Until
		}
		if next.IsZero() || at.Before(next) {
			next = at
		}
	}
	return next, len(steps) == len(w.keys)
}

// mayPollPoet reports whether an identity may need the clock between its requests for a proof. An honest PoET answers
// the first request, so a clock that went on meanwhile would only cost the identity its epoch on a slow machine.
func (w *process) mayPollPoet(s *read.IdentityStep) bool {
	return s.Step == read.StepWaitPoet && slices.ContainsFunc(w.poets, (*poetstest.Server).IsTampered)
}

// asksPoets reports whether an identity has requests to PoETs open, for which it would wait only for some time.
func (w *process) asksPoets(t testing.TB, s *read.IdentityStep, now time.Time) bool {
	if now.Before(w.calendar.RoundStart(s.Publish)) {
		return w.count(t, fmt.Sprintf(`registrations WHERE node_id = '\x%x'`, s.Node[:])) < len(w.poets)
	}
	return now.After(s.Until.Add(time.Second))
}

// await waits without moving the clock.
func await(t testing.TB, what string, done func() bool) {
	t.Helper()
	require.Eventually(t, done, time.Minute, 2*time.Millisecond, what)
}

// awaitRows waits until a query finds a row for each identity.
func (w *process) awaitRows(t testing.TB, sql string) {
	t.Helper()
	await(t, sql, func() bool { return w.count(t, sql) == len(w.keys) })
}

// storedATX is an ATX of the site's identities.
type storedATX struct {
	Node    wire.NodeID
	Publish wire.EpochID
	Blob    string
}

func (w *process) atxs(t testing.TB) (out []storedATX) {
	rows, err := w.db.Query(t.Context(),
		"SELECT node_id, publish_epoch, blob FROM atxs JOIN atx_blobs USING (seq) ORDER BY publish_epoch, node_id")
	require.NoError(t, err)
	defer rows.Close()
	for rows.Next() {
		var node, blob []byte
		var publish int64
		require.NoError(t, rows.Scan(&node, &publish, &blob))
		out = append(out, storedATX{wire.NodeID(node), wire.EpochID(publish), string(blob)})
	}
	return out
}

func (w *process) count(t testing.TB, sql string) (n int) {
	require.NoError(t, w.db.QueryRow(t.Context(), "SELECT count(*) FROM "+sql).Scan(&n))
	return n
}

// published counts what went to gossip.
func (w *process) published(t testing.TB) int {
	return w.count(t, "outbox WHERE subject = 'gossip.out.atx'")
}

// sane checks that no identity equivocated and nothing was refused.
func (w *process) sane(t testing.TB) {
	require.Zero(t, w.count(t, "audit WHERE event = 'refused'"))
	require.Zero(t, w.count(t, "malicious"))
	require.Equal(t, w.count(t, "atxs"), w.count(t, fmt.Sprintf(`(SELECT node_id, publish_epoch FROM atxs UNION
		SELECT node_id, major FROM audit WHERE event = 'signed' AND kind = %d) AS signed`, signing.SlotATX)))
}

func newDB(t testing.TB) *store.DB { return storetest.DB(t, schema) }
