package smeshing

import (
	"errors"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/wire"
)

// creep moves the clock in small steps until a condition holds, but not beyond a time.
func (w *process) creep(t *testing.T, until time.Time, what string, done func() bool) {
	t.Helper()
	await(t, what, func() bool {
		w.clock.Set(earliest(w.clock.Now().Add(50*time.Millisecond), until))
		return done()
	})
}

// The node starts without an uplink to its peers, but reaches the PoET.
func TestAttempt_ANodeWithoutPeersRegisters(t *testing.T) {
	t.Parallel()
	p := newSite(t, testNetwork(), 1, 300)
	db := p.startUntil(t, "after publish", 1)
	p.behind.Store(true)
	p.doubted.Store(true)
	p.alone.Store(true)
	w := p.start(t, db, nil, nil)
	w.creep(t, w.calendar.RoundStart(2).Add(-time.Second), "it registers", func() bool {
		return w.count(t, "registrations") > 0
	})
}

// The record was restored, so the sync may still bring a later ATX to build on.
func TestAttempt_ARestoredIdentityRegistersOnlyAfterTheSync(t *testing.T) {
	t.Parallel()
	p := newSite(t, testNetwork(), 1, 300)
	db := p.startUntil(t, "after publish", 1)
	mustExec(t, db, "UPDATE signing_records SET reason = 'confirmed', state = 'listening', since = 2")
	p.behind.Store(true)
	w := p.start(t, db, nil, nil)
	w.awaitRows(t, "steps WHERE step = 'waiting_for_sync'")
	late := w.calendar.RoundStart(2).Add(-p.network.Poet.GracePeriod / 3)
	w.creep(t, late, "most of the window passes", func() bool { return w.clock.Now().Equal(late) })
	require.Zero(t, w.count(t, "challenges"))
}

func TestPublish_WaitsForEvidenceInHalfOfTheTimeLeft(t *testing.T) {
	t.Parallel()
	p := newSite(t, testNetwork(), 1, 300)
	db := p.startUntil(t, "after nipost", 1)
	p.unwitnessed.Store(true)
	w := p.start(t, db, nil, nil)
	w.drive(t, func() bool { return w.count(t, "steps WHERE step = 'waiting_for_sync'") > 0 })
	require.Empty(t, w.atxs(t))

	lastQuarter := w.calendar.PublishEnds(1).Add(-w.calendar.PublishEnds(1).Sub(w.clock.Now()) / 4)
	w.creep(t, lastQuarter, "it publishes without evidence", func() bool { return w.published(t) > 0 })
	require.EqualValues(t, 1, w.atxs(t)[0].Publish)
}

// Neither the checkpoint nor the database has the last ATX that the identity has signed.
func TestBackup_KeepsTheLastSignedATXOverACheckpoint(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	p := newSite(t, testNetwork(), 1, 300)
	db := p.startUntil(t, "after publish", 2)
	mustExec(t, db, `DELETE FROM atx_blobs WHERE seq IN (SELECT seq FROM atxs WHERE publish_epoch = 2);
		DELETE FROM atxs WHERE publish_epoch = 2`)
	w := p.start(t, db, func(c *Config) { c.Network.Restored = c.Network.FirstLayer(2) }, nil)
	w.drive(t, func() bool { return len(w.atxs(t)) >= 2 || w.count(t, "steps WHERE step = 'chain_broken'") > 0 })
	require.Equal(t, []wire.EpochID{1, 2}, epochsOf(w.atxs(t)))
	w.sane(t)
}

func TestStalledFor_CountsWhileNoPoetAcceptsARegistration(t *testing.T) {
	t.Parallel()
	p := newSite(t, testNetwork(), 1, 300)
	var hasUplink atomic.Bool
	p.intercept = func(*http.Request) error {
		if hasUplink.Load() {
			return nil
		}
		return errors.New("no route to host")
	}
	w := p.start(t, newDB(t), nil, nil)
	w.awaitRows(t, "steps WHERE step = 'waiting_for_window'")
	require.Zero(t, w.StalledFor())
	p.clock.Set(w.calendar.RoundStart(1).Add(-p.network.Poet.GracePeriod * 3 / 4))
	await(t, "it is stalled", func() bool { return w.StalledFor() > 100*time.Millisecond })

	hasUplink.Store(true)
	w.creep(t, w.calendar.RoundStart(1).Add(-time.Second), "it has registered", func() bool {
		return w.count(t, "registrations") > 0 && w.StalledFor() == 0
	})
}
