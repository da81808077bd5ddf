package smeshing

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/wire"
)

// newHome starts a node that has not synced, with a key that has published on another node.
func (p *site) newHome(t *testing.T) (w *process, sync func()) {
	old := p.startUntil(t, "after publish", 2)
	p.behind.Store(true)
	p.disk = newDisk(t, postParams(&p.network))
	w = p.start(t, newDB(t), nil, nil)
	w.awaitRows(t, "steps WHERE step = '"+string(read.StepWaitSync)+"'")
	return w, func() {
		w.sync(t, old)
		p.behind.Store(false)
	}
}

// Before the sync a node cannot know that a key has no ATX, and so no data and no commitment.
func TestCommitment_IsChosenAfterTheSync(t *testing.T) {
	needs.Time(t)
	p := newSite(t, testNetwork(), 1, 300)
	w, sync := p.newHome(t)
	sync()
	await(t, "it waits for the old data", func() bool {
		p.clock.Set(p.clock.Now().Add(pollInterval))
		return w.count(t, "steps WHERE message LIKE '%disks has reported it yet%'") == 1
	})
	id := p.keys[0].NodeID()
	_, err := os.Stat(p.disk.of(id))
	require.ErrorIs(t, err, os.ErrNotExist)
	_, err = w.db.Exec(t.Context(), "INSERT INTO post_data (node_id, reinitialize) VALUES ($1, true)", id[:])
	require.NoError(t, err)
	w.drive(t, func() bool { return w.count(t, "initializations WHERE complete") == 1 })
	info, _, err := p.disk.Info(t.Context(), id)
	require.NoError(t, err)
	require.Equal(t, p.network.Genesis.GoldenATX(), info.Commitment)
	require.Zero(t, w.count(t, "initial_posts WHERE challenge = decode(repeat('00', 32), 'hex')"))
}

// Data that contradicts the identity's ATXs is reported when they are known, and no initial proof is made before.
func TestCommitment_WrongOneIsReportedAtOnce(t *testing.T) {
	needs.Time(t)
	p := newSite(t, testNetwork(), 1, 300)
	w, sync := p.newHome(t)
	w.stop()
	setup := PostSetup{Node: p.keys[0].NodeID(), Commitment: wire.ATXID{7}}
	setup.Units = p.network.Post.MinNumUnits
	_, err := p.disk.Initialize(t.Context(), setup)
	require.NoError(t, err)
	_, err = w.db.Exec(t.Context(), "INSERT INTO post_data (node_id, commitment) VALUES ($1, $2)",
		setup.Node[:], setup.Commitment[:])
	require.NoError(t, err)
	w = p.start(t, w.db, nil, nil)
	w.awaitRows(t, "steps WHERE step = '"+string(read.StepWaitSync)+"'")
	sync()
	steps, err := read.Steps(t.Context(), w.db)
	require.NoError(t, err)
	require.True(t, steps[0].WrongCommitment)
	require.Contains(t, steps[0].Message, "commitment 0700")
	w.drive(t, func() bool { return w.count(t, "outbox WHERE subject = 'events.activation.init_failed'") > 0 })
	w.stop()
	require.Empty(t, p.disk.proofs)
}

// A node that falls behind while it waits for the window builds no challenge at once, but does not lose the epoch.
func TestChallenge_WaitsForTheSyncInHalfOfTheWindow(t *testing.T) {
	p := newSite(t, testNetwork(), 1, 300)
	w := p.start(t, newDB(t), nil, nil)
	w.awaitRows(t, "steps WHERE step = 'waiting_for_window'")
	p.behind.Store(true)
	p.clock.Set(w.calendar.WindowOpens(1))
	w.awaitRows(t, "steps WHERE step = '"+string(read.StepWaitSync)+"'")
	require.Zero(t, w.count(t, "challenges"))
	p.clock.Set(w.calendar.WindowOpens(1).Add(p.network.Poet.GracePeriod / 2))
	w.awaitRows(t, "registrations")
}

// A node without peers registers and proves for a stored challenge, and signs the ATX only when it is synced.
func TestAttempt_StoredChallengeNeedsNoSync(t *testing.T) {
	p := newSite(t, testNetwork(), 1, 300)
	db := p.startUntil(t, "after challenge", 1)
	p.behind.Store(true)
	w := p.start(t, db, nil, nil)
	w.drive(t, func() bool { return w.count(t, "niposts, steps WHERE step = 'waiting_for_sync'") > 0 })
	require.Empty(t, w.atxs(t))
	p.behind.Store(false)
	await(t, "it publishes", func() bool {
		p.clock.Set(earliest(p.clock.Now().Add(pollInterval), w.calendar.PublishEnds(1).Add(-pollInterval)))
		return w.published(t) > 0
	})
	require.EqualValues(t, 1, w.atxs(t)[0].Publish)
}

// A synced node starts late in the window, without the lists of the current epoch. It registers, but signs no ATX.
func TestAttempt_WaitsForTheListsOfTheCurrentEpoch(t *testing.T) {
	p := newSite(t, testNetwork(), 1, 300)
	w := p.start(t, newDB(t), nil, nil)
	w.awaitRows(t, "steps WHERE step = 'waiting_for_window'")
	w.stop()
	p.unlisted.Store(true)
	p.clock.Set(w.calendar.RoundStart(1).Add(-p.network.Poet.GracePeriod / 2))
	w = p.start(t, w.db, nil, nil)
	w.awaitRows(t, "steps WHERE step = 'waiting_for_sync'")
	require.Zero(t, w.count(t, "challenges"))
	p.clock.Set(w.calendar.RoundStart(1).Add(-p.network.Poet.GracePeriod / 4))
	w.awaitRows(t, "registrations")
	w.drive(t, func() bool { return w.count(t, "niposts, steps WHERE step = 'waiting_for_sync'") > 0 })
	require.Empty(t, w.atxs(t))
}
