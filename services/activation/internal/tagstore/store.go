package tagstore

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/domain/tags"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/jsonlines"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
)

// entry is a row of the table, and a line of the file.
type entry struct {
	Identity wire.NodeID `json:"identity"`
	tags.Change
}

func (e *entry) columns() []any { return []any{&e.Identity, &e.Key, &e.Value, &e.Time} }

// digest shows whether two copies have the same entries.
type digest struct{ Count, Times int64 }

func (d *digest) add(entries []entry) {
	for _, e := range entries {
		d.Count++
		d.Times += int64(uint32(e.Time))
	}
}

// Store changes tags, and keeps the file of one replica and the database equal. It is safe for concurrent use.
type Store struct {
	db   *store.DB
	log  *slog.Logger
	file jsonlines.File[entry]

	mu sync.Mutex
	// saved describes the rows that are known to be in the file. It is nil until both were compared.
	saved *digest
}

// New returns the Store of a directory of keys; it does no I/O. Without a directory, it has no file.
func New(db *store.DB, keys string, log *slog.Logger) *Store {
	s := &Store{db: db, log: log}
	if keys != "" {
		s.file = jsonlines.File[entry](filepath.Join(keys, journal.Dir, "tags"))
	}
	return s
}

// Set sets or removes tags of identities, all or none. A repeat changes nothing.
func (s *Store) Set(ctx context.Context, ids []wire.NodeID, changes tags.Set, now time.Time) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	keys := slices.Sorted(maps.Keys(changes))
	values := slicesx.Map(keys, func(key *string) string { return changes[*key] })
	added, err := store.Query[entry](ctx, s.db, statement("set_tags"), ids, keys, values, now.UnixMicro()).
		Into((*entry).columns).All()
	if err != nil || s.file == "" {
		return err
	}
	if s.file.IsMissing() {
		s.saved = nil
	}
	if err := s.file.Append(added); err != nil {
		return fmt.Errorf("the tags are set, but their second copy is not written: %w", err)
	}
	if s.saved != nil {
		s.saved.add(added)
	}
	return nil
}

// Sync gives each copy the changes that only the other one has. It reads them only if they may differ.
func (s *Store) Sync(ctx context.Context) error {
	if s.file == "" {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	current, err := store.Query[digest](ctx, s.db, statement("digest")).One()
	isEqual := s.saved != nil && *s.saved == current && (current.Count == 0 || !s.file.IsMissing())
	if err != nil || isEqual {
		return err
	}
	if err := s.reconcile(ctx); err != nil {
		return fmt.Errorf("keep the tags in %s: %w", s.file, err)
	}
	return nil
}

func (s *Store) reconcile(ctx context.Context) error {
	s.saved = nil
	lines, err := s.file.Read()
	if err != nil {
		return err
	}
	lines = slices.DeleteFunc(lines, func(e entry) bool { return e.Check() != nil })
	restored, err := merge(ctx, s.db, lines)
	if err != nil {
		return err
	}
	if restored > 0 {
		s.log.Warn("database lacked changes of tags; restored from the file beside the keys", "changes", restored)
	}
	rows, err := store.Query[entry](ctx, s.db, statement("all_tag_changes")).Into((*entry).columns).All()
	if err != nil {
		return err
	}
	saved := new(digest)
	saved.add(rows)
	inFile := make(map[entry]bool, len(lines))
	for _, e := range lines {
		inFile[e] = true
	}
	if err := s.file.Append(slices.DeleteFunc(rows, func(e entry) bool { return inFile[e] })); err != nil {
		return err
	}
	s.saved = saved
	return nil
}

// Merge adds the history of an identity from a backup or another node to the database. Sync copies it to the files.
func Merge(ctx context.Context, db store.Execer, id wire.NodeID, history tags.History) error {
	_, err := merge(ctx, db, slicesx.Map(history, func(c *tags.Change) entry { return entry{id, *c} }))
	return err
}

// merge stores the entries that the database lacks, and counts them.
func merge(ctx context.Context, db store.Execer, entries []entry) (int64, error) {
	if len(entries) == 0 {
		return 0, nil
	}
	result, err := db.Exec(ctx, statement("merge_tags"),
		slicesx.Map(entries, func(e *entry) wire.NodeID { return e.Identity }),
		slicesx.Map(entries, func(e *entry) string { return e.Key }),
		slicesx.Map(entries, func(e *entry) string { return e.Value }),
		slicesx.Map(entries, func(e *entry) int64 { return e.Time }))
	return result.RowsAffected(), err
}
