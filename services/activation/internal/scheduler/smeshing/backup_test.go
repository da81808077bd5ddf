package smeshing

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/atx"
)

// The database is lost at any step of the second ATX, and the keys' volume is not. The identity publishes the same
// ATXs as without the accident, byte by byte, although the network never got the second one.
func TestBackup_RestoredDatabaseCostsNoATX(t *testing.T) {
	needs.Time(t)
	p := newSite(t, testNetwork(), 1, 300)
	w := p.start(t, newDB(t), nil, nil)
	w.drive(t, func() bool { return w.published(t) >= 3 })
	w.stop()
	want := w.atxs(t)[:3]
	for _, place := range []string{"before poet proof", "after nipost", "before store", "after publish"} {
		t.Run(place, func(t *testing.T) {
			p.clock.Set(p.network.Genesis.Time)
			db := p.startUntil(t, place, 2)
			_, err := db.Exec(t.Context(), `DELETE FROM registrations; DELETE FROM niposts; DELETE FROM challenges;
				DELETE FROM atx_blobs WHERE seq IN (SELECT seq FROM atxs WHERE publish_epoch > 1);
				DELETE FROM atxs WHERE publish_epoch > 1;
				DELETE FROM signing_records`)
			require.NoError(t, err)
			w := p.start(t, db, nil, nil)
			w.drive(t, func() bool { return len(w.atxs(t)) >= 3 })
			require.Equal(t, want, w.atxs(t)[:3])
			w.sane(t)
		})
	}
	t.Run("exported before it is repaired", func(t *testing.T) {
		p.clock.Set(p.network.Genesis.Time)
		old, other := p.startUntil(t, "before poet proof", 2), newDB(t)
		_, err := old.Exec(t.Context(), "DELETE FROM registrations; DELETE FROM challenges; DELETE FROM initial_posts")
		require.NoError(t, err)
		p.move(t, old, other)
		w := p.start(t, other, nil, nil)
		w.sync(t, old)
		w.drive(t, func() bool { return len(w.atxs(t)) >= 3 })
		require.Equal(t, want, w.atxs(t)[:3])
	})
}

// Another node has published the identity's first ATX. This node has a challenge for an initial ATX of the next epoch.
func TestChallenge_OnAnOlderATXIsDropped(t *testing.T) {
	needs.Time(t)
	p := newSite(t, testNetwork(), 1, 300)
	twin := p.startUntil(t, "after publish", 1)
	db := p.startUntil(t, "after registration", 1)
	w := p.start(t, db, nil, func(string) error { return errSimulatedCrash })
	w.sync(t, twin)
	w.stop()
	_, err := db.Exec(t.Context(), "UPDATE signing_records SET reason = 'confirmed', state = 'listening', since = 2")
	require.NoError(t, err) // its operator has stopped the other node
	g, now := p.newGuard(t, db, nil), p.clock.Now()
	for _, at := range []time.Time{now, now.Add(2 * p.network.LayerDuration)} {
		p.clock.Set(at)
		require.NoError(t, g.Reconcile(t.Context(), true))
	}
	w = p.start(t, db, nil, nil)
	w.drive(t, func() bool { return len(w.atxs(t)) >= 2 })
	m, err := atx.Decode([]byte(w.atxs(t)[1].Blob), p.network.ATXVersions)
	require.NoError(t, err)
	require.NotZero(t, m.V1.PrevATXID)
	w.sane(t)
}
