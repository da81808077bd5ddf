package smeshing

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// progress returns the identity's rows, after it has given the database what only the backup has.
func (w *worker) progress(ctx context.Context) (*rows, error) {
	st, err := w.scheduleState(ctx)
	if err != nil {
		return nil, err
	}
	b, err := w.backup.read()
	if err := b.Check(&w.cfg.Network); err != nil {
		return nil, fmt.Errorf("%s: %w", w.backup.path(), err)
	}
	for err == nil {
		var rows *rows
		var last *atx.Row
		if err := w.inTurn(ctx, "progress", func(ctx context.Context) (err error) {
			if rows, err = w.stored.load(ctx); err == nil {
				rows.schedule = st
				last, err = w.stored.lastATX(ctx)
			}
			return err
		}); err != nil {
			return nil, err
		}
		switch {
		case b.hasNewerChallenge(rows, last) && b.Challenge.Publish >= w.times().EpochAt(w.now()):
			w.log.Warn("database lacks progress of identity; restoring it", "publish_epoch", b.Challenge.Publish)
			err = w.stored.restoreChallenge(ctx, &b, rows.challenge)
			b.Challenge = nil
		case b.hasUnpublishedATX(rows.challenge, last):
			rows.backedUp = b.ATX
			return rows, nil
		case last != nil && (b.ATX == nil || b.ATX.Publish < last.PublishEpoch):
			return rows, w.backup.saveStored(ctx, last)
		default:
			return rows, nil
		}
	}
	return nil, err
}

// saveStored repairs a backup that lacks the last ATX, as after an import. One of a checkpoint has no bytes.
func (f *backupFile) saveStored(ctx context.Context, last *atx.Row) error {
	a := &localATX{Publish: last.PublishEpoch, ID: last.ID}
	err := f.deps.DB.QueryRow(ctx, statement("atx_blob"), last.ID).Scan(&a.Blob)
	if err != nil || a.Blob == nil {
		return err
	}
	return f.update(func(b *backup) { b.ATX = a })
}

// hasUnpublishedATX reports whether the database is from before the end of the ATX's publication.
func (b *backup) hasUnpublishedATX(c *challenge, last *atx.Row) bool {
	return b.isAheadOf(last) || b.ATX != nil && c != nil && c.Publish <= b.ATX.Publish
}

func (b *backup) isAheadOf(last *atx.Row) bool {
	return b.ATX != nil && (last == nil || last.PublishEpoch < b.ATX.Publish)
}

// last returns the later one of the backup's ATX and a stored one.
func (b *backup) last(stored *atx.Row) wire.ATXID {
	if b.isAheadOf(stored) {
		return b.ATX.ID
	}
	return linkOf(stored).ID
}

// hasNewerChallenge reports whether the database lacks the challenge on its last ATX, or registrations of it.
func (b *backup) hasNewerChallenge(r *rows, last *atx.Row) bool {
	switch c := b.Challenge; {
	case c == nil, c.Withheld == nil && c.previous() != b.last(last):
		return false
	case r.challenge == nil || r.challenge.Publish < c.Publish:
		return true
	default:
		return r.challenge.Publish == c.Publish && len(r.registrations) < len(b.Registrations)
	}
}

func (s *progressStore) restoreChallenge(ctx context.Context, b *backup, stored *challenge) error {
	return s.tx(ctx, "restore", func(tx pgx.Tx) (err error) {
		if stored == nil || stored.Publish < b.Challenge.Publish {
			if err = s.clear(ctx, tx); err == nil {
				err = s.insertChallenge(ctx, tx, b.Challenge)
			}
		}
		for i := 0; err == nil && i < len(b.Registrations); i++ {
			err = insertRegistrations(ctx, tx, registrationRow{registration: b.Registrations[i], w: s.identity})
		}
		return err
	})
}
