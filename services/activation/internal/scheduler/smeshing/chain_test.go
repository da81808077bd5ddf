package smeshing

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
)

func epochsOf(atxs []storedATX) []wire.EpochID {
	return slicesx.Map(atxs, func(a *storedATX) wire.EpochID { return a.Publish })
}

func mustExec(t *testing.T, db *store.DB, sql string) {
	t.Helper()
	_, err := db.Exec(t.Context(), sql)
	require.NoError(t, err)
}

// A checkpoint lacks the identity's last ATX.
func TestChain_WithoutItsLastATXTheIdentityHalts(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	p := newSite(t, testNetwork(), 1, 300)
	db := p.startUntil(t, "after publish", 2)
	mustExec(t, db, `UPDATE atxs SET node_id = sha256(node_id) WHERE publish_epoch = 2`)
	require.NoError(t, os.Remove(journal.ProgressFile(p.homes[db], p.keys[0].NodeID())))
	w := p.start(t, db, nil, nil)
	w.awaitRows(t, "steps WHERE step = 'chain_broken'")
	steps, err := read.Steps(t.Context(), db)
	require.NoError(t, err)
	require.Equal(t, read.StepHalted, steps[0].Step)
	require.Contains(t, steps[0].Message, "it is from epoch 2")
	require.Zero(t, w.count(t, "challenges"))

	mustExec(t, db, `UPDATE atxs SET node_id = (SELECT node_id FROM steps)`) // a peer has brought it
	w.drive(t, func() bool { return len(w.atxs(t)) >= 3 })
	w.sane(t)
}

// Either copy of the progress is enough, also if the ATX's epoch is over.
func TestChain_SignedATXIsNeverDropped(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	for _, lost := range []string{"rows", "backup"} {
		p := newSite(t, testNetwork(), 1, 300)
		db := p.startUntil(t, "after signature", 1)
		if lost == "rows" {
			mustExec(t, db, "DELETE FROM registrations; DELETE FROM niposts; DELETE FROM challenges")
		} else {
			require.NoError(t, os.Remove(journal.ProgressFile(p.homes[db], p.keys[0].NodeID())))
		}
		p.clock.Set(atx.CalendarOf(&p.network).EpochStart(3))
		w := p.start(t, db, nil, nil)
		w.drive(t, func() bool { return len(w.atxs(t)) >= 2 })
		require.Equal(t, []wire.EpochID{1, 4}, epochsOf(w.atxs(t))[:2], lost)
		w.sane(t)
	}
}

// The proof was imported, or was made with other parameters.
func TestChain_InvalidProofIsNotSigned(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	p := newSite(t, testNetwork(), 1, 300)
	db := p.startUntil(t, "after nipost", 1)
	mustExec(t, db, "UPDATE niposts SET indices = substr(sha512(indices), 1, length(indices))")
	w := p.start(t, db, nil, nil)
	w.drive(t, func() bool { return len(w.atxs(t)) >= 1 || w.count(t, "malicious") > 0 })
	w.sane(t)
	require.Greater(t, w.atxs(t)[0].Publish, wire.EpochID(1))
}

// The identity has moved, or has lost its database, so that the node knows no earlier parameters.
func TestChain_NothingIsSignedWithOtherPostParameters(t *testing.T) {
	t.Parallel()
	p := newSite(t, testNetwork(), 1, 300)
	db := p.startUntil(t, "after publish", 1)
	p.network.Post.K1 *= 2
	w := p.start(t, db, nil, nil)
	const refused = "steps WHERE message LIKE '%different PoST parameters%'"
	w.drive(t, func() bool { return len(w.atxs(t)) > 1 || w.count(t, refused) > 0 })
	require.Len(t, w.atxs(t), 1)
}

// The identity is halted from the end of one PoET round until after the start of the next one.
func TestHalted_RegistersOnItsUnsignedATX(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	p := newSite(t, testNetwork(), 1, 300)
	db := p.startUntil(t, "after nipost", 2)
	const enter = "UPDATE signing_records SET reason = '%s', state = '%s', since = since + 1"
	mustExec(t, db, fmt.Sprintf(enter, "copied", "halted"))
	w := p.start(t, db, nil, nil)
	w.awaitRows(t, "steps WHERE message LIKE '%is not currently signing%'")
	require.Equal(t, 1, w.count(t, "niposts"), "another node with the key may register first")
	w.stop()
	p.clock.Set(w.calendar.RoundStart(3).Add(-p.network.Poet.GracePeriod / 2))
	w = p.start(t, db, nil, nil)
	w.awaitRows(t, "challenges JOIN registrations USING (node_id) WHERE publish_epoch = 3")
	w.stop()
	require.Len(t, w.atxs(t), 1)

	p.clock.Set(w.calendar.RoundStart(3).Add(time.Second))
	mustExec(t, db, fmt.Sprintf(enter, "guarded", "active"))
	w = p.start(t, db, nil, nil)
	w.drive(t, func() bool { return len(w.atxs(t)) >= 3 })
	require.Equal(t, []wire.EpochID{1, 2, 3}, epochsOf(w.atxs(t))[:3])
	w.sane(t)
}

func TestClock_AheadDropsNoRegistration(t *testing.T) {
	t.Parallel()
	for _, contradicted := range []bool{true, false} {
		p := newSite(t, testNetwork(), 1, 300)
		db, right := p.startUntil(t, "after registration", 1), p.clock.Now()
		p.behind.Store(contradicted)
		p.doubted.Store(!contradicted) // a node without peers takes itself for synced
		p.clock.Set(right.Add(time.Hour))
		w := p.start(t, db, nil, nil)
		await(t, "a second attempt", func() bool {
			p.clock.Set(p.clock.Now().Add(time.Second))
			return testutil.ToFloat64(w.metrics.failures.WithLabelValues(failureLabel(atx.ErrChallengeExpired))) >= 2
		})
		w.stop()
		require.Equal(t, 1, w.count(t, "registrations"))
	}
}

// No peer has contradicted the clock, which is corrected while the node runs.
func TestClock_ProgressInTheFutureIsRewound(t *testing.T) {
	t.Parallel()
	p := newSite(t, testNetwork(), 1, 300)
	right := p.clock.Now()
	p.clock.Set(right.Add(time.Hour))
	w := p.start(t, newDB(t), nil, nil)
	w.drive(t, func() bool { return w.count(t, "registrations") > 0 })
	p.clock.Set(right)
	w.awaitRows(t, "steps WHERE publish_epoch = 1")
	w.drive(t, func() bool { return len(w.atxs(t)) >= 1 })
	require.EqualValues(t, 1, w.atxs(t)[0].Publish)
}

func TestClock_ATXInTheFutureIsReported(t *testing.T) {
	t.Parallel()
	p := newSite(t, testNetwork(), 1, 300)
	right := p.clock.Now()
	p.clock.Set(right.Add(time.Hour))
	db := newDB(t)
	w := p.start(t, db, nil, nil)
	w.drive(t, func() bool { return len(w.atxs(t)) >= 1 })
	w.stop()

	p.clock.Set(right)
	w = p.start(t, db, nil, nil)
	w.awaitRows(t, "steps WHERE message LIKE '%the clock is behind, or was ahead%'")
}

func TestClock_AheadReplacesNoProof(t *testing.T) {
	t.Parallel()
	p := newSite(t, testNetwork(), 1, 300)
	db := p.startUntil(t, "after nipost", 1)
	p.behind.Store(true)
	p.doubted.Store(true)
	p.clock.Set(atx.CalendarOf(&p.network).RoundStart(60).Add(-p.network.Poet.GracePeriod / 2))
	w := p.start(t, db, nil, nil)
	w.awaitRows(t, "steps WHERE message LIKE '%confirmed the clock'")
	require.Equal(t, 1, w.count(t, "niposts"))
}

func TestClock_BehindDropsNoRegistration(t *testing.T) {
	t.Parallel()
	p := newSite(t, testNetwork(), 1, 300)
	wrong := p.clock.Now()
	p.clock.Set(wrong.Add(time.Hour))
	db := p.startUntil(t, "after nipost", 1)
	file := journal.ProgressFile(p.homes[db], p.keys[0].NodeID())
	before, err := os.ReadFile(file)
	require.NoError(t, err)
	mustExec(t, db, "DELETE FROM steps")
	p.doubted.Store(true) // the node has no peer, and takes itself for the first one
	p.clock.Set(wrong)
	w := p.start(t, db, nil, nil)
	w.awaitRows(t, fmt.Sprintf("steps WHERE step = '%s'", read.StepWaitSync))
	w.stop()
	require.Equal(t, 1, w.count(t, "registrations"))
	after, err := os.ReadFile(file)
	require.NoError(t, err)
	require.JSONEq(t, string(before), string(after))
}
