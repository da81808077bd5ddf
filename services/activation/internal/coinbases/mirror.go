package coinbases

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/jsonlines"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
)

// Mirror keeps the file of one replica and the database equal. It is safe for concurrent use.
type Mirror struct {
	db   *store.DB
	log  *slog.Logger
	file file

	mu sync.Mutex
	// The following are what the file has. identities is nil until it was read.
	node       *Change
	identities map[wire.NodeID]Change
	// newest is the latest of identities. A database that still has it has not been set back.
	newest Change
	// compared is set once all rows have been compared with the file.
	compared bool
}

// NewMirror returns the Mirror of a directory of keys; it does no I/O. Without a directory, it does nothing.
func NewMirror(db *store.DB, keys, hrp string, log *slog.Logger) *Mirror {
	m := &Mirror{db: db, log: log, newest: beforeAll}
	if keys != "" {
		m.file = file{path: jsonlines.File[line](filepath.Join(keys, journal.Dir, "coinbases")), hrp: hrp}
	}
	return m
}

var beforeAll = Change{Time: -1}

// Sync gives each copy the changes that only the other one has. Call it before the coinbases are used, before and
// after each change, and regularly. It reads all rows only the first time, and when the database has lost a change.
func (m *Mirror) Sync(ctx context.Context) error {
	if m.file.path == "" {
		return nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	err := m.openFile()
	if err == nil {
		err = m.syncNode(ctx)
	}
	if err == nil {
		err = m.syncIdentities(ctx)
	}
	if err != nil {
		return fmt.Errorf("keep the coinbases in %s: %w", m.file.path, err)
	}
	return nil
}

// openFile reads the file the first time. Later it writes the file again if that has been deleted.
func (m *Mirror) openFile() error {
	if m.identities == nil {
		changes, err := m.file.read()
		if err != nil {
			return err
		}
		m.identities = make(map[wire.NodeID]Change)
		m.remember(changes)
		return nil
	}
	if !m.file.path.IsMissing() {
		return nil
	}
	all := slices.Collect(maps.Values(m.identities))
	if m.node != nil {
		all = append(all, *m.node)
	}
	return m.file.add(all)
}

func (m *Mirror) isNew(c Change) bool {
	if wire.IsZero(c.Identity) {
		return m.node == nil || c.Time > m.node.Time
	}
	known, found := m.identities[c.Identity]
	return !found || c.Time > known.Time
}

func (m *Mirror) remember(changes []Change) {
	for _, c := range changes {
		switch {
		case !m.isNew(c):
		case wire.IsZero(c.Identity):
			m.node = &c
		default:
			m.identities[c.Identity] = c
			if c.Time > m.newest.Time {
				m.newest = c
			}
		}
	}
}

// keep adds those changes to the file that it lacks.
func (m *Mirror) keep(changes ...Change) error {
	changes = slices.DeleteFunc(changes, func(c Change) bool { return !m.isNew(c) })
	if err := m.file.add(changes); err != nil {
		return err
	}
	m.remember(changes)
	return nil
}

func (m *Mirror) syncNode(ctx context.Context) error {
	stored, err := OfNode(ctx, m.db)
	if err != nil {
		return err
	}
	rowIsCurrent := stored != nil && (m.node == nil || stored.Time >= m.node.Time)
	if rowIsCurrent {
		return m.keep(*stored)
	}
	if m.node == nil {
		return nil
	}
	restored, err := RestoreNode(ctx, m.db, m.node)
	if restored {
		m.log.Warn("database lacked the last change of the node's coinbase; restored from the file beside the keys")
	}
	return err
}

func (m *Mirror) syncIdentities(ctx context.Context) error {
	if m.compared {
		changes, err := ofIdentitiesAfter(ctx, m.db, &m.newest)
		if err != nil {
			return err
		}
		if len(m.identities) == 0 || slices.ContainsFunc(changes, m.coversNewest) {
			return m.keep(changes...)
		}
	}
	restored, err := restoreIdentities(ctx, m.db, m.identities)
	if err != nil {
		return err
	}
	if restored > 0 {
		m.log.Warn("database lacked coinbases of identities; restored from the file beside the keys",
			"identities", restored)
	}
	changes, err := ofIdentitiesAfter(ctx, m.db, &beforeAll)
	if err == nil {
		err = m.keep(changes...)
	}
	m.compared = err == nil
	return err
}

func (m *Mirror) coversNewest(c Change) bool {
	return c.Identity == m.newest.Identity && c.Time >= m.newest.Time
}
