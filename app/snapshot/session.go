package snapshot

import (
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/bulk"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/activation"
	"github.com/smeshery/smeshery/services/consensus"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/state"
)

// Errors about the database.
var (
	// ErrHistory: the database is not empty.
	ErrHistory = errors.New("this node already has a history, and an import never replaces it; let the node sync, " +
		"or import into a new database and move the identities")
	// ErrNoImport: there is nothing to discard.
	ErrNoImport = errors.New("the database has no unfinished import; nothing was changed")
)

// sessionTimeout is how long the sessions of a node that was just stopped may take to end.
const sessionTimeout = 2 * time.Second

// session is a connection of the database's owner that excludes other imports.
type session struct {
	*pgx.Conn
	url      string
	progress Progress
	// batchBytes is the size of a batch of rows.
	batchBytes int
}

// connect waits for other imports. The statement of one that was killed may still run for a moment.
func connect(ctx context.Context, url string, progress Progress) (*session, error) {
	conn, err := store.Connect(ctx, url)
	if err != nil {
		return nil, err
	}
	s := &session{Conn: conn, url: url, progress: progress, batchBytes: batchBytes}
	if err := s.prepareAndLock(ctx); err != nil {
		s.close(ctx)
		return nil, err
	}
	return s, nil
}

// prepareAndLock configures the connection for bulk work, and waits until it has the lock of imports.
func (s *session) prepareAndLock(ctx context.Context) error {
	if err := bulk.Configure(ctx, s.Conn); err != nil {
		return err
	}
	for {
		locked, err := store.Query[bool](ctx, s.Conn, statement("lock")).One()
		if err != nil || locked {
			return err
		}
		s.progress.report("waiting for another import", 0, 0)
		if err := actor.Sleep(ctx, 200*time.Millisecond); err != nil {
			return err
		}
	}
}

func (s *session) close(ctx context.Context) { _ = s.Close(context.WithoutCancel(ctx)) }

// inspect reports whether an import has begun. It returns ErrHistory for a node's own history.
func (s *session) inspect(ctx context.Context) (begun bool, err error) {
	if err := bulk.CheckComplete(ctx, s); err != nil {
		if errors.Is(err, bulk.ErrIncomplete) {
			return true, nil
		}
		return false, err
	}
	found, err := store.Query[bool](ctx, s, statement("has_history")).One()
	switch code := store.Code(err); {
	case code == "42P01" || code == "3F000": // no such table or schema: not migrated yet
		return false, nil
	case found:
		return false, ErrHistory
	}
	return false, err
}

// claim migrates an empty database, and marks it. Afterwards no node runs on it, and none starts.
func (s *session) claim(ctx context.Context, genesis network.Genesis) error {
	if _, err := s.inspect(ctx); err != nil {
		return err
	}
	const alsoReaders = true // a node that is starting only reads at first
	if err := bulk.AwaitIdle(ctx, s.Conn, sessionTimeout, alsoReaders); err != nil {
		return err
	}
	if err := store.Migrate(ctx, s.url, node.Schemas()...); err != nil {
		return err
	}
	// The node may have received something until it stopped.
	begun, err := s.inspect(ctx)
	if err != nil {
		return err
	}
	if !begun {
		if _, err := node.CheckNetwork(ctx, s, genesis); err != nil {
			return err
		}
		if err := store.Exec(ctx, s, statement("mark")); err != nil {
			return err
		}
	}
	return bulk.AwaitIdle(ctx, s.Conn, sessionTimeout, alsoReaders) // a node may have started before the mark
}

// clearTx replaces the tables of the history with empty ones.
func clearTx(ctx context.Context, tx pgx.Tx) error {
	if err := store.LockSchemasTx(ctx, tx); err != nil {
		return err
	}
	if err := activation.ClearTx(ctx, tx, "cleared_activation"); err != nil {
		return err
	}
	if err := consensus.ClearTx(ctx, tx, "cleared_consensus"); err != nil {
		return err
	}
	if err := state.ClearTx(ctx, tx, "cleared_state"); err != nil {
		return err
	}
	if err := gossip.ClearTx(ctx, tx); err != nil {
		return err
	}
	return store.Exec(ctx, tx, statement("drop_archives"))
}

// Discard deletes what an unfinished import has loaded, so that the node can start and sync. url has the credentials of
// the database's owner.
func Discard(ctx context.Context, url string, progress Progress) error {
	s, err := connect(ctx, url, progress)
	if err != nil {
		return err
	}
	defer s.close(ctx)
	if err := bulk.CheckComplete(ctx, s); err == nil {
		return ErrNoImport
	} else if !errors.Is(err, bulk.ErrIncomplete) {
		return err
	}
	if err := store.Migrate(ctx, url, node.Schemas()...); err != nil {
		return err
	}
	return store.InTx(ctx, s, func(tx pgx.Tx) error {
		if err := clearTx(ctx, tx); err != nil {
			return err
		}
		return store.Exec(ctx, tx, statement("unmark"))
	})
}
