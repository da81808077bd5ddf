package smeshing

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/poettest"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets/poetstest"
	"github.com/smeshery/smeshery/services/activation/internal/validator/intake"
	"github.com/smeshery/smeshery/services/activation/internal/validator/verifying"
)

var (
	eachLiar       = flag.Bool("each-liar", false, "run each lie on its own, and not all lies of a step side by side")
	manyIdentities = flag.Int("identities", 10_000, "identities of BenchmarkPoets_OneHonestAmongLiars")
)

// operatorNetwork has the timing of an operator's report. The honest PoET's proofs have 3 ticks.
func operatorNetwork(t testing.TB) network.Params {
	raw, err := os.ReadFile("testdata/certifier-down.json")
	require.NoError(t, err)
	var file map[string]map[string]any
	require.NoError(t, json.Unmarshal(raw, &file))
	duration := func(section, name string) time.Duration {
		d, err := time.ParseDuration(fmt.Sprint(file[section][name]))
		require.NoError(t, err)
		return d
	}
	n := testNetwork()
	n.TickSize, n.LayerDuration = 200, duration("main", "layer-duration")
	n.Poet = network.PoetParams{
		PhaseShift: duration("poet", "phase-shift"), CycleGap: duration("poet", "cycle-gap"),
		GracePeriod: duration("poet", "grace-period"), RequestTimeout: duration("poet", "poet-request-timeout"),
		PositioningATXSelectionTimeout: duration("poet", "positioning-atx-selection-timeout"),
	}
	return n
}

// Whatever other PoETs and their certifiers do, all identities publish with the proof of the honest one, and the
// status names each liar that matters. The node restarts in the window and after it. The honest PoET is unavailable at
// first, moves to another address, and is late with its proof.
func TestPoets_OneHonestAmongLiars(t *testing.T) {
	needs.Time(t)
	groups := make(map[string][]lie)
	for _, l := range lies() {
		name := strings.TrimPrefix(l.at[1:], "v1/")
		if *eachLiar {
			name += "/" + l.name
		}
		groups[name] = append(groups[name], l)
	}
	for name, lies := range groups {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newSite(t, operatorNetwork(t), 3, 600)
			p.slots = 2 // fewer than identities
			liars := p.addLiars(t, lies)
			w := p.registerAmong(t, liars)
			w.stop()
			w = w.publishAmong(t, liars)
			require.Equal(t, len(p.keys), w.count(t, "atxs WHERE publish_epoch = 1 AND tick_count = 3"))
			w.sane(t)
		})
	}
}

// unplug makes the honest PoET unreachable until the result is set.
func (p *site) unplug() *atomic.Bool {
	honest, available := p.poets[0].URL, new(atomic.Bool)
	p.intercept = func(r *http.Request) error {
		if "http://"+r.URL.Host == honest && !available.Load() {
			return syscall.ECONNREFUSED
		}
		return nil
	}
	return available
}

// registerAmong does not move the clock within the window, so no identity can rely on a timeout.
func (p *site) registerAmong(t *testing.T, liars []*liar) *process {
	honest, available := p.poets[0].URL, p.unplug()
	w := p.start(t, newDB(t), nil, nil)
	w.awaitRows(t, "steps WHERE step = 'waiting_for_window'")
	p.clock.Set(w.calendar.WindowOpens(1))
	w.awaitRows(t, "challenges")
	w.stop()
	available.Store(true)
	for _, l := range liars {
		l.told.Store(0)
	}
	w = p.start(t, w.db, nil, nil)
	w.awaitRows(t, fmt.Sprintf("registrations WHERE poet = '%s'", honest))
	w.awaitRows(t, "steps WHERE step = 'waiting_for_poet' AND message = ''")
	for _, l := range liars {
		if l.at == atProof || l.reason == harmless {
			w.awaitRows(t, fmt.Sprintf("registrations WHERE poet = '%s'", l.url))
		} else if l.reason != varies {
			w.awaitLie(t, l)
		}
	}
	p.clock.Set(w.calendar.RoundStart(1))
	for _, l := range liars {
		if l.at != atProof && l.reason == slow {
			w.awaitFailing(t, l)
		}
	}
	return w
}

// publishAmong starts a process that finds the honest PoET at another address.
func (w *process) publishAmong(t *testing.T, liars []*liar) *process {
	honest, ready := w.poets[0], make(chan struct{})
	release := sync.OnceFunc(func() { close(ready) })
	moved := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, atProof) {
			<-ready
		}
		honest.ServeHTTP(out, r)
	}))
	t.Cleanup(moved.Close)
	defer release()
	honest.URL = moved.URL
	w = w.start(t, w.db, nil, nil)
	foreign := liars[0].foreign
	known := poettest.NewMessage(foreign.Proof, foreign.Pubkey, "0", []poet.Node{poet.Node(foreign.Members[0])})
	results, err := w.deps.Intake.(*intake.Intake).Poets(t.Context(),
		[]intake.PoetItem{{Ref: known.Ref(), Blob: codec.MustEncode(known)}})
	require.NoError(t, errors.Join(err, results[0]))
	w.awaitRows(t, "steps WHERE step = 'waiting_for_poet'")
	w.clock.Set(w.calendar.RoundEnds(1).Add(time.Second))
	for _, l := range liars {
		if l.at == atProof {
			w.awaitLie(t, l)
		}
	}
	w.clock.Set(w.calendar.EpochStart(1)) // after the usual patience, and before the next window
	release()
	w.awaitRows(t, "outbox WHERE subject = 'gossip.out.atx'")
	for _, l := range liars {
		if l.at == atProof {
			w.awaitFailing(t, l)
		}
	}
	return w
}

// awaitLie waits until the liar has lied, and the status has the reason if it can be known yet.
func (w *process) awaitLie(t *testing.T, l *liar) {
	t.Helper()
	await(t, l.name+": "+l.reason, func() bool {
		identities, reason := w.deps.PoETs.Server(l.url).Failing()
		return l.told.Load() > 0 && (l.reason == slow || identities == len(w.keys) && reason == l.reason)
	})
}

func (w *process) awaitFailing(t *testing.T, l *liar) {
	t.Helper()
	await(t, l.name+" is reported", func() bool {
		identities, _ := w.deps.PoETs.Server(l.url).Failing()
		return identities > 0
	})
}

// anyPost has data for every identity, and finds all proofs valid.
type anyPost struct{ n *network.Params }

func (a anyPost) Info(_ context.Context, id wire.NodeID) (PostInfo, bool, error) {
	return PostInfo{
		Node: id, Commitment: a.n.Genesis.GoldenATX(), Units: a.n.Post.MinNumUnits,
		LabelsPerUnit: a.n.Post.LabelsPerUnit, Nonce: new(uint64),
	}, true, nil
}

func (anyPost) Initialize(context.Context, PostSetup) (PostInfo, error) { return PostInfo{}, nil }

func (a anyPost) Prove(ctx context.Context, id wire.NodeID, _ wire.Hash32, _, _ time.Time) (PostProof, error) {
	info, _, err := a.Info(ctx, id)
	return PostProof{Post: wire.PostV1{Indices: []byte{1}}, Info: info}, err
}

func (anyPost) Posts(_ context.Context, _ verifying.Priority, checks []atx.PostCheck) ([]atx.PostFinding, []error) {
	return slices.Repeat([]atx.PostFinding{{Valid: true}}, len(checks)), make([]error, len(checks))
}

func (anyPost) Nonces([]post.NonceClaim) ([]bool, error) { return []bool{true}, nil }

// The honest PoET is unreachable until all identities have their challenges ("prepare"). "register" is the time from
// then until it has all registrations, with proofs of work of 10 bits and mainnet's pauses. "publish" is the time from
// the end of the round until all ATXs are stored. The CPU time includes the PoETs, and not Postgres.
func BenchmarkPoets_OneHonestAmongLiars(b *testing.B) {
	n := operatorNetwork(b)
	n.LayerDuration = 15 * time.Minute
	n.Poet.PhaseShift, n.Poet.CycleGap, n.Poet.GracePeriod = 30*time.Minute, 30*time.Minute, 10*time.Minute
	n.Poet.RequestTimeout, n.Poet.PositioningATXSelectionTimeout = time.Second, 0
	p := newSite(b, n, *manyIdentities, 600)
	p.verifier, p.poets[0].Rest.Gate.Pow.Current.Difficulty, p.retryDelay = anyPost{&n}, 10, 10*time.Second
	p.addLiars(b, slices.DeleteFunc(lies(), func(l lie) bool {
		return !slices.Contains([]string{atPow + "difficulty 32", atCertify + "503", atSubmit + "hang"}, l.at+l.name)
	}))
	available := p.unplug()
	w := p.startWith(b, newDB(b), anyPost{&n}, func(c *Config) { c.RetryInterval = 25 * time.Second }, nil)
	measure := func(name string, from time.Time, sql string) {
		began, cpu := time.Now(), cpuTime(b)
		for tick, polls := time.Tick(100*time.Millisecond), 0; polls%5 > 0 || w.count(b, sql) < len(p.keys); polls++ {
			<-tick
			p.clock.Set(from.Add(time.Since(began)))
			require.Less(b, time.Since(began), n.Poet.GracePeriod)
		}
		b.Logf("%s took %v, with %v of CPU", name, time.Since(began), cpuTime(b)-cpu)
		b.ReportMetric(time.Since(began).Seconds(), "s/"+name)
		b.ReportMetric((cpuTime(b) - cpu).Seconds(), "cpu-s/"+name)
	}
	measure("start", n.Genesis.Time, "steps WHERE step = 'waiting_for_window'")
	measure("prepare", w.calendar.WindowOpens(1), "audit WHERE event = 'signed'")
	available.Store(true)
	measure("register", p.clock.Now(), fmt.Sprintf("registrations WHERE poet = '%s'", p.poets[0].URL))
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	b.ReportMetric(float64(memory.Sys>>20), "MiB")
	measure("publish", w.calendar.RoundEnds(1), "atxs WHERE tick_count = 3")
}

func cpuTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	require.NoError(b, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// One failure of the honest PoET does not let a shorter proof win, nor a liar with its key choose its requests.
func TestFetch_HonestPoetFailsOnce(t *testing.T) {
	needs.Time(t)
	p := newSite(t, operatorNetwork(t), 1, 1000)
	p.others = []string{poetstest.Start(t, p.clock, &p.network, 600).URL}
	p.addLiars(t, slices.DeleteFunc(lies(), func(l lie) bool { return l.name != "false round" }))
	var available, misled atomic.Bool
	p.poets[0].Tamper(func(r *http.Request, out *rest.Response) {
		misled.CompareAndSwap(false, r.URL.Path == atProof+"/99")
		if strings.HasPrefix(r.URL.Path, atProof) && !available.Load() {
			out.Status = http.StatusForbidden
		}
	})
	w := p.start(t, newDB(t), nil, nil)
	w.awaitRows(t, "steps WHERE step = 'waiting_for_window'")
	p.clock.Set(w.calendar.WindowOpens(1))
	await(t, "it registers", func() bool {
		return w.count(t, "registrations, steps WHERE step = 'waiting_for_poet'") == 3
	})
	p.clock.Set(w.calendar.RoundEnds(1).Add(time.Second))
	w.awaitRows(t, "poet_proofs")
	w.awaitFailing(t, &liar{url: p.poets[0].URL})
	available.Store(true)
	usual, _ := w.calendar.ProofPatience(1, time.Time{})
	await(t, "it asks again", func() bool {
		p.clock.Set(earliest(p.clock.Now().Add(100*time.Millisecond), usual.Add(-time.Second)))
		identities, _ := w.deps.PoETs.Server(p.poets[0].URL).Failing()
		return identities == 0
	})
	p.clock.Set(w.calendar.EpochStart(1))
	w.awaitRows(t, "atxs WHERE tick_count = 5")
	require.False(t, misled.Load())
}
