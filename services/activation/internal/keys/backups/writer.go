package backups

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/semaphore"
	"golang.org/x/time/rate"

	"github.com/smeshery/smeshery/internal/domain/backup"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/blobstore"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/transfer"
)

const (
	pollInterval   = 30 * time.Second
	attemptTimeout = 20 * time.Minute
	// validIntervals is for how many intervals a backup counts, so that a short outage is no problem.
	validIntervals = 3
	// retriesPerInterval bounds the uploads to a destination that accepts files, and then fails.
	retriesPerInterval = 12
)

// Reasons why keys are not backed up, or not accepted.
var (
	ErrKeysLost       = errors.New("the newest backup has keys that this node lacks")
	ErrSameFileSystem = errors.New("the backups are on the same filesystem as the keys, and would be lost with them")
	ErrUnread         = errors.New("the node does not accept new keys until it has read its backups")
)

// Config is what a Writer needs.
type Config struct {
	settings.Backup
	Replica string
	// Transfer reads the identities.
	Transfer transfer.Transfer
	Log      *slog.Logger
	Now      func() time.Time
}

// revision differs if a backup would have other keys or options.
type revision struct {
	keys int
	rows int64
}

// Writer writes the backups of one replica.
type Writer struct {
	cfg         Config
	destination backup.Destination
	// requests keeps a client of the API from filling the destination.
	requests *rate.Limiter

	// turn is held during an attempt, and guards due and attempted. Unlike with a mutex, a request can stop waiting.
	turn *semaphore.Weighted
	// The next backup is written when it is due, or when the revision is no longer the attempted one.
	due       time.Time
	attempted revision

	mu sync.Mutex
	// head is the newest backup when the destination was last read. It is nil before that, and unread says why.
	head   *backup.Head
	unread error
	// lost has the sorted names of the head's keys that this replica lacked then.
	lost []string
}

// New returns a Writer; it does no I/O. Without a destination, the Writer does nothing.
func New(cfg Config) (_ *Writer, err error) {
	w := &Writer{
		cfg: cfg, unread: ErrUnread, turn: semaphore.NewWeighted(1),
		requests: rate.NewLimiter(rate.Every(pollInterval), requestBurst),
	}
	if cfg.Destination == "" {
		w.head = new(backup.Head)
		return w, nil
	}
	w.destination.Store, err = blobstore.Open(cfg.Destination)
	return w, err
}

// CheckNewKey refuses a key that would take the name of another key in the newest backup. That happens when a node has
// lost everything, and its resources in Kubernetes are applied before the backup is restored. While keys are
// lost it also refuses new names, because their keys would get no backup.
func (w *Writer) CheckNewKey(name string, id wire.NodeID) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.head == nil {
		return w.unread
	}
	saved, found := w.head.Keys[name]
	switch {
	case found && saved.ID != id:
		return w.lostKeysError(name)
	case !found && len(w.lost) > 0:
		return w.lostKeysError(w.lost[0])
	}
	return nil
}

func (w *Writer) lostKeysError(example string) error {
	return fmt.Errorf("%w, such as %.80q. Restore them from %s (docs/operations/backups.md). If they no longer "+
		"belong to this node, set another destination", ErrKeysLost, example, w.cfg.Destination)
}

// Run writes backups until ctx ends.
func (w *Writer) Run(ctx context.Context) {
	if w.cfg.Destination == "" {
		return
	}
	for range actor.Every(ctx, min(w.cfg.Interval, pollInterval)) {
		if _, err := w.backUpIf(ctx, w.isDue); err != nil && ctx.Err() == nil {
			err = errors.Join(err, w.save(ctx, result{failure: err.Error(), class: errclass.Of(err)}))
			w.cfg.Log.Warn("backup failed; retrying", telemetry.KeyErr, err)
		}
	}
}

func (w *Writer) isDue(current revision) bool {
	return current != w.attempted || !time.Now().Before(w.due)
}

// backUpIf writes a backup if one is needed, and the node has keys. Otherwise its result is empty.
func (w *Writer) backUpIf(ctx context.Context, isNeeded func(revision) bool) (_ result, err error) {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	if err := w.turn.Acquire(ctx, 1); err != nil {
		return result{}, fmt.Errorf("an earlier backup is still waiting for the destination: %w", err)
	}
	defer w.turn.Release(1)
	began := time.Now()
	current := revision{keys: w.cfg.Transfer.Guard.CountKeys()}
	current.rows, err = store.Query[int64](ctx, w.cfg.Transfer.DB, statement("revision")).One()
	if err != nil || !isNeeded(current) {
		return result{}, err
	}
	// Each poll compares again until that succeeds, so a replica that was only late with a copy soon accepts new keys.
	w.due = began
	head, err := w.readHead(ctx)
	if err != nil {
		return result{}, err
	}
	files, err := w.loadKeysUnlessLost(ctx, head)
	if err != nil || len(files) == 0 {
		return result{}, err
	}
	w.attempted = current
	w.due = began.Add(w.cfg.Interval / retriesPerInterval)
	file, err := w.write(ctx, head, files)
	if err != nil {
		return result{}, err
	}
	written, err := w.markBackedUp(ctx, file, files)
	if err != nil {
		return written, err
	}
	w.due = began.Add(w.cfg.Interval - pollInterval)
	return written, w.prune(ctx, written)
}

// prune deletes old backups. If that fails, the new backup still counts, and the status shows the error beside it.
func (w *Writer) prune(ctx context.Context, written result) error {
	err := w.destination.Prune(ctx)
	if err == nil {
		return nil
	}
	w.cfg.Log.Warn("old backups not deleted", telemetry.KeyErr, err)
	if written.failure != "" { // a replica has one stored failure, and that one matters more
		return nil
	}
	failure := "old backups were not deleted, so the destination keeps growing: " + err.Error()
	return w.save(ctx, result{failure: failure, class: errclass.Of(err)})
}

func (w *Writer) readHead(ctx context.Context) (*backup.Head, error) {
	head, err := w.destination.Head(ctx)
	w.mu.Lock()
	defer w.mu.Unlock()
	if err != nil {
		w.unread = fmt.Errorf("%w: %w", ErrUnread, err)
		return nil, err
	}
	return head, nil
}

// loadKeysUnlessLost reads the key files. It fails unless they include each key of the head that is not retired.
// It keeps the head and the lost keys for CheckNewKey.
func (w *Writer) loadKeysUnlessLost(ctx context.Context, head *backup.Head) ([]keyfile.Identity, error) {
	files, err := keyfile.Load(w.cfg.Transfer.Keys)
	if err != nil && !errors.Is(err, keyfile.ErrNoKeys) {
		return nil, err
	}
	accountedFor, err := store.Set[wire.NodeID](ctx, w.cfg.Transfer.DB, statement("retired"))
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		accountedFor[file.Key.NodeID()] = true
	}
	var lost []string
	for name, saved := range head.Keys {
		if !saved.Retired && !accountedFor[saved.ID] {
			lost = append(lost, name)
		}
	}
	slices.Sort(lost)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.head = head
	w.lost = lost
	if len(lost) > 0 {
		return nil, w.lostKeysError(lost[0])
	}
	return files, nil
}

func (w *Writer) write(ctx context.Context, head *backup.Head, files []keyfile.Identity) (file string, _ error) {
	archive, err := w.cfg.Transfer.Archive(ctx, files, w.cfg.Now())
	if err != nil {
		return "", err
	}
	if file, err = w.destination.Append(ctx, head, archive, w.cfg.Recipients); err != nil {
		return "", err
	}
	w.cfg.Log.Info("backup written", "file", file, "identities", len(files))
	return file, nil
}

// markBackedUp stores that keys are backed up, if their backup would outlive them.
func (w *Writer) markBackedUp(ctx context.Context, file string, files []keyfile.Identity) (result, error) {
	shared, err := w.destination.SharesFileSystem(ctx, w.cfg.Transfer.Keys)
	if err != nil {
		return result{}, err
	}
	written := result{file: file}
	if shared {
		written.failure = ErrSameFileSystem.Error()
	} else {
		written.identities = slicesx.Map(files, func(f *keyfile.Identity) wire.NodeID { return f.Key.NodeID() })
	}
	return written, w.save(ctx, written)
}

// result has either the identities that its file protects, or a failure.
type result struct {
	file       string
	identities []wire.NodeID
	failure    string
	class      errclass.Class
}

func (w *Writer) save(ctx context.Context, r result) error {
	if err := store.Exec(ctx, w.cfg.Transfer.DB, statement("delete_expired")); err != nil {
		return err
	}
	return store.Exec(ctx, w.cfg.Transfer.DB, statement("save_result"), pgx.StrictNamedArgs{
		"instance": w.cfg.Replica, "validity": validIntervals * max(w.cfg.Interval, pollInterval),
		"file": r.file, "identities": r.identities, "error": sanitize(r.failure), "error_class": r.class,
	})
}

// sanitize makes an error safe for Postgres and for terminals, because its text may come from the destination's server.
func sanitize(text string) string {
	valid := strings.ToValidUTF8(fmt.Sprintf("%.1000s", text), "")
	return strings.Join(strings.FieldsFunc(valid, unicode.IsControl), " ")
}
