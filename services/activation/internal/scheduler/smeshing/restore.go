package smeshing

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
)

// loadProgress returns the identity's progress, after it has reconciled the database with the backup. A restored
// database may lack the challenge or the last ATX. After an import, it is the backup that lacks the last ATX.
func (w *worker) loadProgress(ctx context.Context) (*progress, error) {
	state, err := w.syncSchedule(ctx)
	if err != nil {
		return nil, err
	}
	saved, err := w.backup.read()
	if err != nil {
		return nil, err
	}
	// The backup states the PoST rules under which its ATX was built, and the network's rules must agree with them.
	if err := saved.Check(&w.cfg.Network); err != nil {
		return nil, fmt.Errorf("%s: %w", w.backup.path(), err)
	}
	if err := w.ignoreVoidedATX(ctx, &saved); err != nil {
		return nil, err
	}
	progress, lastATX, err := w.store.loadWithLastATX(ctx)
	if err != nil {
		return nil, err
	}

	if saved.hasNewerChallenge(progress, lastATX) && saved.Challenge.Publish >= w.currentEpoch() {
		w.log.Warn("database lacks progress of identity; restoring it", "publish_epoch", saved.Challenge.Publish)
		if err := w.store.restoreChallenge(ctx, &saved, progress.challenge); err != nil {
			return nil, err
		}
		if progress, lastATX, err = w.store.loadWithLastATX(ctx); err != nil {
			return nil, err
		}
	}
	progress.schedule = state
	progress.hasATX = lastATX != nil

	switch {
	case saved.hasUnpublishedATX(progress.challenge, lastATX):
		progress.unpublishedATX = saved.ATX
	case saved.isBehind(lastATX):
		return progress, w.backUpStoredATX(ctx, lastATX)
	}
	return progress, nil
}

// ignoreVoidedATX removes an ATX from a copy of the backup if a checkpoint has voided it, and it was never signed.
func (w *worker) ignoreVoidedATX(ctx context.Context, saved *backup) error {
	if !saved.ATXPredatesCheckpoint {
		return nil
	}
	record, err := guard.Stored(ctx, w.deps.DB, w.id)
	if err != nil {
		return err
	}
	if !record.EndsWith(w.genesisID[:], signing.Link{Publish: saved.ATX.Publish, ID: saved.ATX.ID}) {
		saved.setATX(nil)
	}
	return nil
}

// loadWithLastATX returns the progress in the database, and the identity's last stored ATX or nil.
func (s *progressStore) loadWithLastATX(ctx context.Context) (loaded *progress, lastATX *atx.Row, err error) {
	err = s.throttled(ctx, "progress", func(ctx context.Context) (err error) {
		if loaded, err = s.load(ctx); err != nil {
			return err
		}
		lastATX, err = s.lastStoredATX(ctx)
		return err
	})
	return loaded, lastATX, err
}

// backUpStoredATX copies an ATX from the database to the backup.
func (w *worker) backUpStoredATX(ctx context.Context, stored *atx.Row) error {
	blob, err := w.store.atxBlob(ctx, stored.ID)
	if err != nil || blob == nil {
		return err
	}
	return w.backup.update(func(b *backup) {
		b.setATX(&localATX{Publish: stored.PublishEpoch, ID: stored.ID, Blob: blob})
	})
}

// isAheadOf reports whether the backup has a later ATX than the database.
func (b *backup) isAheadOf(lastStored *atx.Row) bool {
	if b.ATX == nil {
		return false
	}
	return lastStored == nil || lastStored.PublishEpoch < b.ATX.Publish
}

// isBehind reports whether the database has a later ATX than the backup.
func (b *backup) isBehind(lastStored *atx.Row) bool {
	if lastStored == nil {
		return false
	}
	return b.ATX == nil || b.ATX.Publish < lastStored.PublishEpoch
}

// hasUnpublishedATX reports whether the backup has an ATX whose publication the database does not show as finished.
// A publication stores the ATX, and then deletes its challenge.
func (b *backup) hasUnpublishedATX(stored *challenge, lastStored *atx.Row) bool {
	if b.ATX == nil {
		return false
	}
	challengeRemains := stored != nil && stored.Publish <= b.ATX.Publish
	return b.isAheadOf(lastStored) || challengeRemains
}

// hasNewerChallenge reports whether the backup has a challenge that continues the identity's chain of ATXs, and the
// database lacks that challenge or some of its registrations.
func (b *backup) hasNewerChallenge(stored *progress, lastStored *atx.Row) bool {
	if b.Challenge == nil {
		return false
	}
	lastID := linkOf(lastStored).ID
	if b.isAheadOf(lastStored) {
		lastID = b.ATX.ID
	}
	// A challenge with a withheld ATX carries its own predecessor.
	continuesChain := b.Challenge.Withheld != nil || b.Challenge.previousID() == lastID
	if !continuesChain {
		return false
	}
	if stored.challenge == nil || stored.challenge.Publish < b.Challenge.Publish {
		return true
	}
	return stored.challenge.Publish == b.Challenge.Publish && len(stored.registrations) < len(b.Registrations)
}

// restoreChallenge copies the backup's registrations to the database. It copies the backup's challenge, too, if the
// stored challenge is older or missing.
func (s *progressStore) restoreChallenge(ctx context.Context, saved *backup, stored *challenge) error {
	return s.fencedTx(ctx, "restore", func(tx pgx.Tx) error {
		if stored == nil || stored.Publish < saved.Challenge.Publish {
			if err := s.deleteChallenge(ctx, tx); err != nil {
				return err
			}
			if err := s.insertChallenge(ctx, tx, saved.Challenge); err != nil {
				return err
			}
		}
		for _, r := range saved.Registrations {
			if err := insertRegistrations(ctx, tx, registrationRow{registration: r, owner: s.identity}); err != nil {
				return err
			}
		}
		return nil
	})
}
