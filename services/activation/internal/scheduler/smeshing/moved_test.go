package smeshing

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
	"github.com/smeshery/smeshery/services/activation/internal/keys/transfer"
	"github.com/smeshery/smeshery/services/activation/internal/validator/intake"
)

// An identity that moves to another node during an epoch publishes the same ATX there, byte by
// byte, and no other.
func TestMoved_KeepsItsEpoch(t *testing.T) {
	needs.Time(t)
	p := newSite(t, testNetwork(), 1, 300)
	w := p.start(t, newDB(t), nil, nil)
	w.drive(t, func() bool { return w.published(t) >= 3 })
	w.stop()
	want := w.atxs(t)[:3]
	for _, place := range []string{
		"after challenge", "after registration", "after poet proof", "after nipost", "after store",
	} {
		t.Run(place, func(t *testing.T) {
			p.clock.Set(p.network.Genesis.Time)
			old := p.startUntil(t, place, 2)
			other := newDB(t)
			p.move(t, old, other)
			w := p.start(t, other, nil, nil)
			if place == "after challenge" {
				require.Eventually(t, func() bool { return w.count(t, "challenges") == 1 }, time.Minute,
					time.Millisecond)
			}
			w.sync(t, old)
			w.drive(t, func() bool { return len(w.atxs(t)) >= 3 && w.published(t) >= 2 })
			require.Equal(t, want, w.atxs(t)[:3])
			require.Zero(t, w.count(t, "audit WHERE event = 'refused'"))

			a := &wire.ActivationTxV1{SmesherID: p.keys[0].NodeID()}
			a.PublishEpoch = 1
			v, err := w.guard.Sign(t.Context(), []guard.Item{{NodeID: a.SmesherID, Request: signing.SignATXv1{ATX: a}}})
			require.NoError(t, err)
			require.Equal(t, guard.Closed, v[0].Outcome)
		})
	}
}

// The file of "identity pack" lacks the PoET proof, and no other ATX may bring it.
func TestMoved_DownloadsItsPoetProof(t *testing.T) {
	needs.Time(t)
	p := newSite(t, testNetwork(), 1, 300)
	old, other := p.startUntil(t, "after nipost", 1), newDB(t)
	p.move(t, old, other)
	_, err := other.Exec(t.Context(), "DELETE FROM poet_proofs")
	require.NoError(t, err)
	w := p.start(t, other, nil, nil)
	w.drive(t, func() bool { return w.published(t) >= 1 })
	require.EqualValues(t, 1, w.atxs(t)[0].Publish)
}

// An identity that has published does not start a second chain on a node that lacks its last ATX.
func TestMoved_WaitsForItsLastATX(t *testing.T) {
	needs.Time(t)
	p := newSite(t, testNetwork(), 1, 300)
	old := p.startUntil(t, "after publish", 2)
	other := newDB(t)
	require.NoError(t, os.Remove(journal.ProgressFile(p.homes[old], p.keys[0].NodeID()))) // go-spacemesh has none
	p.move(t, old, other)
	_, err := other.Exec(t.Context(), "DELETE FROM initial_posts") // as on nodes that have cleared it
	require.NoError(t, err)
	w := p.start(t, other, nil, nil)
	until := w.calendar.EpochStart(5)
	w.drive(t, func() bool { return p.clock.Now().After(until) })
	require.Zero(t, w.count(t, "challenges"))
	require.Zero(t, w.count(t, "initial_posts"))
	require.Equal(t, 1, w.count(t, "steps WHERE message LIKE '%has not arrived%from epoch 2,%'"))
	w.sync(t, old)
	w.drive(t, func() bool { return w.published(t) >= 1 })
	list := w.atxs(t)
	m, err := atx.Decode([]byte(list[2].Blob), p.network.ATXVersions)
	require.NoError(t, err)
	last, err := atx.Decode([]byte(list[1].Blob), p.network.ATXVersions)
	require.NoError(t, err)
	require.Equal(t, last.V1.ID(), m.V1.PrevATXID)
	w.sane(t)
}

// startUntil runs a process that crashes when it reaches a place for the nth time.
func (p *site) startUntil(t *testing.T, place string, nth int) *store.DB {
	db, died := newDB(t), make(chan struct{})
	seen := 0
	w := p.start(t, db, nil, func(at string) error {
		if at == place {
			seen++
		}
		switch {
		case seen < nth:
			return nil
		case seen == nth && at == place:
			close(died)
			seen++
		}
		return errSimulatedCrash
	})
	w.drive(t, func() bool {
		select {
		case <-died:
			return true
		default:
			return false
		}
	})
	w.stop()
	return db
}

// move exports all identities from a database and imports them into another, twice. They are active afterwards.
func (p *site) move(t *testing.T, from, to *store.DB) {
	transfer := func(db *store.DB) transfer.Transfer {
		g := p.newGuard(t, db, nil)
		return transfer.Transfer{DB: db, Guard: g, Network: &p.network, Keys: p.homes[db]}
	}
	home, now := transfer(to), p.clock.Now()
	for range 2 {
		for _, k := range p.keys {
			raw, _, err := transfer(from).Export(t.Context(), k.NodeID())
			require.NoError(t, err)
			doc, err := records.Parse(raw, home.Network)
			require.NoError(t, err, string(raw))
			require.NoError(t, home.Import(t.Context(), doc))
		}
	}
	// Two layers are half an epoch here, so they pass for the guard alone.
	for _, at := range []time.Time{now, now.Add(2 * p.network.LayerDuration)} {
		p.clock.Set(at)
		require.NoError(t, home.Guard.Reconcile(t.Context(), true))
	}
	p.clock.Set(now)
}

// sync sends what another node has stored, as peers do.
func (w *process) sync(t *testing.T, from *store.DB) {
	poets, err := from.Query(t.Context(), "SELECT ref, blob FROM poet_proofs")
	require.NoError(t, err)
	var refs []intake.PoetItem
	for poets.Next() {
		var ref, blob []byte
		require.NoError(t, poets.Scan(&ref, &blob))
		refs = append(refs, intake.PoetItem{Ref: wire.PoetProofRef(ref), Blob: blob})
	}
	require.NoError(t, poets.Err())
	_, err = w.deps.Intake.(*intake.Intake).Poets(t.Context(), refs)
	require.NoError(t, err)
	rows, err := from.Query(t.Context(), "SELECT id, blob FROM atxs JOIN atx_blobs USING (seq) ORDER BY publish_epoch")
	require.NoError(t, err)
	defer rows.Close()
	for rows.Next() {
		var id, blob []byte
		require.NoError(t, rows.Scan(&id, &blob))
		out, err := w.deps.Intake.Handle(t.Context(), []intake.Item{{
			Blob: blob, Source: atx.Source{Sync: true, Expected: wire.Hash32(id)}, Received: w.clock.Now(),
		}}, w.calendar.EpochAt(w.clock.Now()))
		require.NoError(t, err)
		require.Equal(t, validation.Accept, out[0].Action, fmt.Sprint(out[0].Err))
	}
}
