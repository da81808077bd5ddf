package worker

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/poet/roundstore"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/services/poet/internal/db"
)

// provers is how many goroutines compute a proof.
const provers = 2

// Config configures a worker.
type Config struct {
	Schedule poet.Schedule
	// Dir has the files of rounds in progress.
	Dir string
	// StoredLayer is the lowest layer of the tree that is stored on disk.
	StoredLayer uint8
	// Nice lowers the priority of the working thread, 0 to 19.
	Nice int
	// EnoughLeaves is the number of leaves after which the worker only waits for the round's end; 0 is no limit.
	EnoughLeaves uint64
	// TickLeaves is the number of leaves in a tick. A proof with fewer gives its members no weight.
	TickLeaves uint64
	// Paused reports whether the clock may be wrong. Then no round is closed, skipped or ended, but work continues.
	Paused func() bool
}

// Worker closes rounds and works on them while it has the lease.
type Worker struct {
	cfg Config
	key ed25519.PublicKey
	db  *store.DB
	log *slog.Logger
	now func() time.Time
	// proved is called after a proof was published.
	proved func()

	leaves, round atomic.Uint64
	// unproved is the round that needs a proof next; nil if there is none.
	unproved atomic.Pointer[uint32]
}

// New returns a worker. It calls proved after each published proof.
func New(
	cfg Config, key ed25519.PublicKey, database *store.DB, log *slog.Logger, now func() time.Time, proved func(),
) *Worker {
	return &Worker{cfg: cfg, key: key, db: database, log: log, now: now, proved: proved}
}

// Leaves returns the round in progress and its number of leaves; 0 if there is none.
func (w *Worker) Leaves() (round uint32, leaves uint64) {
	return uint32(w.round.Load()), w.leaves.Load()
}

// ProofDelay returns the share of the cycle gap that has passed since a round ended that has no proof yet; else 0.
func (w *Worker) ProofDelay() float64 {
	round := w.unproved.Load()
	if round == nil {
		return 0
	}
	end := w.cfg.Schedule.RoundEnd(*round)
	gap := max(w.cfg.Schedule.RoundStart(*round+1).Sub(end), time.Second)
	return max(w.now().Sub(end).Seconds(), 0) / gap.Seconds()
}

// Lead opens and closes rounds, and works on the closed ones, one at a time, until ctx
// ends.
func (w *Worker) Lead(ctx context.Context, term lease.Leadership) error {
	w.log.Info("worker started", "term", term.Term)
	term.Serving()
	defer func(leading context.Context) {
		if leading.Err() != nil { // after an error the round still lacks its proof
			w.unproved.Store(nil)
		}
	}(ctx)
	rounds, ctx := actor.NewGroup(ctx)
	state := &agenda{term: term, rounds: rounds, opened: -1}
	defer w.stopWork(state)
	for {
		now := w.now()
		open := w.cfg.Schedule.OpenRound(now)
		if !w.cfg.Paused() {
			if err := w.followCalendar(ctx, state, open, now); err != nil {
				return err
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(min(w.cfg.Schedule.RoundStart(open).Sub(w.now()), actor.OnBeat(time.Now(), time.Second))):
		case err := <-state.working:
			state.working = nil
			if err != nil {
				return err
			}
		}
	}
}

// agenda is what a worker is doing in one term.
type agenda struct {
	term   lease.Leadership
	rounds *actor.Group
	// opened is the round that was opened last; -1 before the first.
	opened int64
	// working receives the result of the round in progress; nil if there is none.
	working chan error
	// idle is set if no closed round needs work. That changes only when the next round closes.
	idle bool
}

// followCalendar opens the round whose time has come, which closes the earlier ones. It then starts to work on the next
// closed round, unless one is in progress.
func (w *Worker) followCalendar(ctx context.Context, state *agenda, open uint32, now time.Time) error {
	if state.opened != int64(open) {
		if err := db.Advance(ctx, w.db, state.term, open); err != nil {
			return err
		}
		state.opened = int64(open)
		state.idle = false
		w.log.Info("round opened", "round", open)
	}
	if state.working != nil || state.idle {
		return nil
	}
	next, err := w.nextRound(ctx, state.term, now)
	if err != nil {
		return err
	}
	w.unproved.Store(next)
	if next == nil {
		state.idle = true
		return nil
	}
	state.working = w.start(ctx, state.rounds, state.term, *next)
	return nil
}

// stopWork interrupts the round in progress, and waits for it.
func (w *Worker) stopWork(state *agenda) {
	state.rounds.Stop()
	if state.working == nil {
		return
	}
	if err := <-state.working; err != nil && !errors.Is(err, context.Canceled) {
		w.log.Warn("work on round interrupted", "err", err)
	}
}

// nextRound returns the round to work on. It skips rounds that ended before their work began.
func (w *Worker) nextRound(ctx context.Context, term lease.Leadership, now time.Time) (*uint32, error) {
	list, err := db.Unproved(ctx, w.db)
	if err != nil {
		return nil, err
	}
	for _, number := range list {
		if now.Before(w.cfg.Schedule.RoundStart(number)) {
			break // a wrong clock has closed it, and its work would block all rounds until then
		}
		_, err := os.Stat(w.dir(number))
		begun := err == nil
		if begun || now.Before(w.cfg.Schedule.RoundEnd(number)) {
			return &number, nil
		}
		w.log.Warn("round skipped: it ended before its work began", "round", number)
		if err := db.Skip(ctx, w.db, term, number, db.Late); err != nil {
			return nil, err
		}
	}
	return nil, nil
}

func (w *Worker) roundsDir() string { return filepath.Join(w.cfg.Dir, "rounds") }

func (w *Worker) dir(round uint32) string {
	return filepath.Join(w.roundsDir(), strconv.FormatUint(uint64(round), 10))
}

// start works on a round on its own thread, which ends with the work, so that nothing
// else inherits its priority.
func (w *Worker) start(ctx context.Context, rounds *actor.Group, term lease.Leadership, number uint32) chan error {
	done := make(chan error, 1)
	rounds.Spawn(func() {
		lowerPriority(w.cfg.Nice)
		done <- w.work(ctx, term, number)
	})
	return done
}

// work completes a round. After an error it may be called again.
func (w *Worker) work(ctx context.Context, term lease.Leadership, number uint32) error {
	statement, members, err := w.statement(ctx, number)
	if err != nil {
		return err
	}
	dir := w.dir(number)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("round %d: %w", number, err)
	}
	files, err := roundstore.Dir(dir)
	if err != nil {
		return fmt.Errorf("round %d: %w", number, err)
	}
	round, err := roundstore.Open(files, roundstore.Config{
		Statement:   statement,
		StoredLayer: w.cfg.StoredLayer, CheckpointEvery: checkpointEvery(w.cfg.Schedule.RoundDuration()),
	})
	if errors.Is(err, roundstore.ErrLost) || errors.Is(err, roundstore.ErrOtherRound) {
		w.log.Error("round lost: its files are damaged; they are left for inspection", "round", number, "dir", dir,
			"err", err)
		return db.Skip(ctx, w.db, term, number, err.Error())
	}
	if err != nil {
		return fmt.Errorf("round %d: %w", number, err)
	}
	defer func() { _ = round.Close() }()
	w.round.Store(uint64(number))
	defer w.leaves.Store(0)
	end := w.cfg.Schedule.RoundEnd(number)
	w.log.Info("round started", "round", number, "members", members, "leaves", round.Leaves(), "until", end)
	if _, ok := round.Proof(); !ok {
		if err := w.workUntil(ctx, round, end); err != nil {
			return fmt.Errorf("round %d: %w", number, err)
		}
	}
	return w.publish(ctx, term, number, round)
}

// workUntil adds leaves to a round, and returns when the round has ended. A round that resumes after its end first
// completes one tick, or a network with one PoET would have no weight for an epoch.
func (w *Worker) workUntil(ctx context.Context, round *roundstore.Round, end time.Time) error {
	hasEnded := func() bool { return !w.now().Before(end) && !w.cfg.Paused() }
	resumesLate := hasEnded()
	err := round.Work(ctx, func() bool {
		w.leaves.Store(round.Leaves())
		if resumesLate && round.Leaves() < w.cfg.TickLeaves {
			return false
		}
		hasEnough := w.cfg.EnoughLeaves > 0 && round.Leaves() >= w.cfg.EnoughLeaves
		return hasEnough || hasEnded()
	})
	for err == nil && !hasEnded() {
		w.leaves.Store(0) // leaves that stand still would look like stalled work
		// The clock may be corrected meanwhile, so no sleep is long.
		pause := time.Second
		if remaining := end.Sub(w.now()); remaining > 0 {
			pause = min(pause, remaining)
		}
		err = actor.Sleep(ctx, pause)
	}
	return err
}

// statement returns the root over the members of a closed round, and their number.
func (w *Worker) statement(ctx context.Context, number uint32) (root []byte, members int, _ error) {
	var statement poet.Statement
	for member, err := range db.Challenges(ctx, w.db, number) {
		if err != nil {
			return nil, 0, err
		}
		statement.Add(member)
		members++
	}
	return statement.Bytes(), members, nil
}

// checkpointEvery returns how many leaves a crash may cost: about 1/64 of a round, and
// never more than some ten seconds of work.
func checkpointEvery(round time.Duration) uint64 {
	const leavesPerSecond, parts = 100_000, 64
	return min(max(uint64(round.Seconds()*leavesPerSecond/parts), 1<<14), 1<<20)
}

// publish computes and stores the proof of a finished round, and then deletes the round's files.
func (w *Worker) publish(ctx context.Context, term lease.Leadership, number uint32, round *roundstore.Round) error {
	proof, err := round.Prove(ctx, provers)
	if err != nil {
		return fmt.Errorf("prove round %d: %w", number, err)
	}
	if err := db.SaveProof(ctx, w.db, term, number, &rest.Proof{Proof: proof, Pubkey: w.key}); err != nil {
		return err
	}
	w.log.Info("round proved", "round", number, "leaves", proof.LeafCount)
	w.proved()
	if err := round.Discard(); err != nil {
		return fmt.Errorf("round %d: %w", number, err)
	}
	return os.RemoveAll(w.dir(number))
}
