package guard

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	read "github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Reasons for which an identity is retired, besides those of package read.
const (
	ReasonMalicious = "proven malicious: nothing that it signs counts any more"
	ReasonCopied    = "another node signs with this key; stop it, then run smeshery identity quarantine here"
)

// Retire ends signing for an identity that moves to another node. After it returns, no signature is
// made for it, in any kind of slot.
func Retire(ctx context.Context, db store.Beginner, id wire.NodeID, reason string) error {
	return exclusively(ctx, db, func(tx pgx.Tx) error { return RetireTx(ctx, tx, []wire.NodeID{id}, reason) })
}

// RetireTx is Retire without waiting for signatures in progress.
func RetireTx(ctx context.Context, tx store.Execer, ids []wire.NodeID, reason string) error {
	_, err := tx.Exec(ctx, `WITH r AS (
			INSERT INTO retired AS r (node_id, reason) SELECT unnest($1::bytea[]), $2
			ON CONFLICT (node_id) DO UPDATE SET reason = excluded.reason WHERE r.reason <> excluded.reason
		RETURNING node_id
		) INSERT INTO audit (node_id, event, detail) SELECT node_id, 'retired', $2 FROM r`,
		store.Column(ids, func(id *wire.NodeID) []byte { return id[:] }), reason)
	if err != nil {
		return fmt.Errorf("retire identities: %w", err)
	}
	return nil
}

// RetireCopied retires an identity if an ATX of it was signed by another node, and reports whether
// it did. Two nodes with one key sign twice sooner or later, which cancels the identity. gossiped
// means that the ATX was published just now.
func (g *Guard) RetireCopied(
	ctx context.Context, tx store.Execer, id wire.NodeID, atx signing.Request, gossiped bool,
) (bool, error) {
	hash, err := signing.SigningHash(g.prefix, atx)
	if err != nil {
		return false, err
	}
	slot := atx.Slot()
	tag, err := tx.Exec(ctx, statement("retire_copied"), id[:], int16(slot.Kind), int64(slot.Major), hash[:], gossiped,
		ReasonCopied)
	if err != nil {
		return false, fmt.Errorf("check who signed an ATX: %w", err)
	}
	return tag.RowsAffected() > 0, nil
}

// RetireRestored retires the identities of the Kubernetes operator, and returns how many were active.
// Its resources are deleted and moved without the node's backups, so only a new key transfer shows that
// an identity is still here (ADR 0025).
func RetireRestored(ctx context.Context, db store.Beginner) (retired int64, err error) {
	err = exclusively(ctx, db, func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, statement("retire_restored"), read.RetiredRestored)
		retired = tag.RowsAffected()
		return err
	})
	if err != nil {
		return 0, fmt.Errorf("retire restored identities: %w", err)
	}
	return retired, nil
}

// ReinstateCopied ends the retirement of identities whose copies have been stopped.
func ReinstateCopied(ctx context.Context, tx store.Execer) error {
	_, err := tx.Exec(ctx, `WITH r AS (DELETE FROM retired WHERE reason = $1 RETURNING node_id)
		INSERT INTO audit (node_id, event, detail) SELECT node_id, 'reinstated', '' FROM r`, ReasonCopied)
	if err != nil {
		return fmt.Errorf("reinstate copied identities: %w", err)
	}
	return nil
}

// Reinstate ends the retirement of identities, in the transaction in which add stores what they
// signed elsewhere.
func Reinstate(ctx context.Context, db store.Beginner, ids []wire.NodeID, add func(pgx.Tx) error) error {
	err := exclusively(ctx, db, func(tx pgx.Tx) error {
		if err := add(tx); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, `WITH ids AS (SELECT unnest($1::bytea[]) AS node_id), r AS (DELETE FROM retired
			WHERE node_id IN (SELECT node_id FROM ids))
			INSERT INTO audit (node_id, event, detail) SELECT node_id, 'imported', '' FROM ids`,
			store.Column(ids, func(id *wire.NodeID) []byte { return id[:] }))
		return err
	})
	if err != nil {
		return fmt.Errorf("reinstate identities: %w", err)
	}
	return nil
}

// exclusively waits for signatures in progress and prevents new ones until f's transaction ends.
func exclusively(ctx context.Context, db store.Beginner, f func(pgx.Tx) error) error {
	return store.InTx(ctx, db, func(tx pgx.Tx) error {
		if err := store.RequireDurable(ctx, tx); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, statement("lock_exclusive")); err != nil {
			return err
		}
		return f(tx)
	})
}
