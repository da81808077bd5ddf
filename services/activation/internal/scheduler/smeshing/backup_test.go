package smeshing

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// The database is lost at any step of the second ATX, and the keys' volume is not. The identity publishes the same
// ATXs as without the accident, byte by byte, although the network never got the second one.
func TestBackup_RestoredDatabaseCostsNoATX(t *testing.T) {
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
				DELETE FROM posts WHERE publish_epoch > 1; DELETE FROM atxs WHERE publish_epoch > 1;
				DELETE FROM signing_records`)
			require.NoError(t, err)
			w := p.start(t, db, nil, nil)
			w.drive(t, func() bool { return len(w.atxs(t)) >= 3 })
			require.Equal(t, want, w.atxs(t)[:3])
			w.sane(t)
		})
	}
}
