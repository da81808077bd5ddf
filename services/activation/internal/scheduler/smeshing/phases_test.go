package smeshing

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets/poetstest"
)

// phases is a site with mainnet's times and three PoETs of different phases. It records what is submitted to them.
type phases struct {
	*process
	t *testing.T
	// all are default, early and late; set is what the next start is configured with.
	all []schedule.Schedule
	set schedule.Set
	// silent makes PoETs accept registrations without admitting it.
	silent atomic.Bool

	recording sync.Mutex
	submitted map[slot][]wire.Hash32
}

type slot struct {
	node    wire.NodeID
	publish wire.EpochID
}

func newPhases(t *testing.T, identities int) *phases {
	n, mainnet := testNetwork(), network.Mainnet()
	n.LayerDuration, n.LayersPerEpoch, n.Poet = mainnet.LayerDuration, mainnet.LayersPerEpoch, mainnet.Poet
	p := &phases{t: t, process: &process{site: newSite(t, n, identities)}, submitted: make(map[slot][]wire.Hash32)}
	p.addPoet(schedule.Default, 240, 12, 400)
	p.addPoet("early", 96, 12, 300)
	p.addPoet("late", 288, 24, 900)
	p.set.All, p.intercept = slices.Clone(p.all), p.record
	return p
}

func (p *phases) addPoet(name string, phase, gap time.Duration, leaves uint64) {
	n := p.network
	n.Poet.PhaseShift, n.Poet.CycleGap = phase*time.Hour, gap*time.Hour
	server := poetstest.Start(p.t, p.clock, &n, leaves)
	server.Tamper(func(r *http.Request, out *rest.Response) {
		if r.URL.Path == atSubmit && p.silent.Load() {
			*out = rest.Response{Status: http.StatusBadRequest}
		}
	})
	p.all = append(p.all, schedule.Schedule{Name: name, PoetParams: n.Poet, PoETs: []string{server.URL}})
}

// record notes the challenge of a registration. Its deadline is in its publish epoch.
func (p *phases) record(r *http.Request) error {
	if r.URL.Path != atSubmit {
		return nil
	}
	var in struct {
		Challenge, Pubkey []byte
		Deadline          time.Time
	}
	body, err := r.GetBody()
	if err == nil {
		err = json.NewDecoder(body).Decode(&in)
	}
	if err != nil {
		return err
	}
	p.recording.Lock()
	defer p.recording.Unlock()
	at := slot{wire.NodeID(in.Pubkey), atx.CalendarOf(&p.network).EpochAt(in.Deadline)}
	if hash := wire.Hash32(in.Challenge); !slices.Contains(p.submitted[at], hash) {
		p.submitted[at] = append(p.submitted[at], hash)
	}
	return nil
}

// verify checks that no identity has submitted two challenges for an epoch, or equivocated.
func (p *phases) verify() {
	p.stop()
	p.recording.Lock()
	defer p.recording.Unlock()
	require.NotEmpty(p.t, p.submitted)
	for at, hashes := range p.submitted {
		require.Len(p.t, hashes, 1, "challenges for epoch %d", at.publish)
	}
	require.Zero(p.t, p.count(p.t, "audit WHERE event = 'refused'"))
	require.Zero(p.t, p.count(p.t, "malicious"))
}

// restart stops the process, if one runs, and starts one on a database.
func (p *phases) restart(db *store.DB) {
	if p.stop != nil {
		p.stop()
	}
	set := schedule.Set{All: slices.Clone(p.set.All), Option: p.set.Option}
	w := p.start(p.t, db, func(c *Config) { c.Schedules, c.Reconcile = set, 10*time.Millisecond }, nil)
	p.Smesher, p.db, p.stop = w.Smesher, w.db, w.stop
}

// choose stores an option as another replica does.
func (p *phases) choose(identity int, option string) {
	require.NoError(p.t, p.schedules.SaveOption(p.t.Context(), p.keys[identity].NodeID(), option))
}

// awaitBackup waits until the backup of an identity has an option.
func (p *phases) awaitBackup(identity int, option string) {
	w := p.newWorker(p.keys[identity].NodeID(), 0, nil)
	await(p.t, "option in backup", func() bool {
		b, err := w.backup.read()
		return err == nil && b.Schedule.Option == option
	})
}

// awaitWindow waits until an identity waits for the window of a schedule.
func (p *phases) awaitWindow(identity int, s schedule.Schedule, publish wire.EpochID) {
	id, opens := p.keys[identity].NodeID(), s.Calendar(&p.network).WindowOpens(publish)
	sql := fmt.Sprintf(`steps WHERE node_id = '\x%x' AND step = 'waiting_for_window' AND until = %d`,
		id[:], opens.UnixNano())
	await(p.t, sql, func() bool { return p.count(p.t, sql) == 1 })
}

// wakes returns when the next identity needs the clock, or now if one of them works. It is exact while nothing fails.
func (p *phases) wakes() (next time.Time) {
	steps, err := read.Steps(p.t.Context(), p.db)
	require.NoError(p.t, err)
	now := p.clock.Now()
	for _, s := range steps {
		at := now
		if s.Step == read.StepWaitPoet {
			s.Until = s.Until.Add(time.Minute) // for the jitter
		}
		if s.Step == read.StepWaitWindow || s.Step == read.StepWaitPoet || s.Step == read.StepWaitPublish {
			at = s.Until
		}
		next = earliest(next, at)
	}
	if len(steps) < len(p.keys) || next.Before(now) {
		next = now
	}
	return next
}

// runUntil moves the clock from one wait to the next.
func (p *phases) runUntil(sql string, rows int) {
	p.t.Helper()
	await(p.t, sql, func() bool {
		next := p.wakes() // first, so that the clock stays where the rows have appeared
		done := p.count(p.t, sql) >= rows
		if !done {
			p.clock.Set(next)
		}
		return done
	})
}

// history returns the publish epoch and the ticks of each ATX of an identity, as in 1:4. The ticks show the PoET.
func (p *phases) history(identity int) (text string) {
	id := p.keys[identity].NodeID()
	require.NoError(p.t, p.db.QueryRow(p.t.Context(), `SELECT coalesce(string_agg(publish_epoch || ':' || tick_count,
		' ' ORDER BY publish_epoch), '') FROM atxs_of($1)`, id[:]).Scan(&text))
	return text
}
