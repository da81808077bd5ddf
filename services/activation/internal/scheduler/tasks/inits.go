package tasks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/post"
)

const (
	// rankIDBits are the low bits of a rank, which have the task's id. The others have its registration.
	rankIDBits = 30
	// maxRaces is how often a request tries another task when other workers were faster.
	maxRaces = 16
	// maxWait bounds forecasts, in seconds: workers can report any speed.
	maxWait = 1e9
	// ordinary is the class of initializations of new labels.
	ordinary = 2
)

// initialization is an open PostInit task.
type initialization struct {
	id uint64
	read.Demand
	drained bool
	// disk is where its data would be written. done are the labels that are there.
	disk *read.Disk
	done uint64
	// class orders tasks before their registrations do: lost data, then data that moves or shrinks, then new labels.
	class int32
	// phase is in milliseconds; see phaseOf. registration is the Unix time of the first one that it can reach.
	phase, registration int64
}

// phaseOf returns what all registrations of a schedule have in common.
func (q *Queue) phaseOf(registration time.Time) int64 {
	return registration.UnixMilli() % q.cfg.Epoch.Milliseconds()
}

func (q *Queue) unitBytes() uint64 { return q.verifier.Params().LabelsPerUnit * post.LabelSize }

// acquireInits assigns initializations to a worker, and places new data on its disks.
func (q *Queue) acquireInits(
	ctx context.Context, worker, places string, names []string, limit int,
) ([]contract.Task, error) {
	var tasks []contract.Task
	for races := 0; len(tasks) < limit && races < maxRaces; {
		next, err := q.nextInit(ctx, worker, places, names)
		if err != nil || next == nil {
			return tasks, err
		}
		t, err := q.takeInit(ctx, worker, next)
		switch {
		case store.NotFound(err):
			races++
		case err != nil:
			return tasks, fmt.Errorf("take initialization: %w", err)
		default:
			tasks = append(tasks, t)
		}
	}
	return tasks, nil
}

// displaceInit requeues an ordinary initialization of a busy worker if one of a more urgent class waits for it. The
// worker learns of that with its next heartbeat, and resumes the data later.
func (q *Queue) displaceInit(ctx context.Context, worker, places string, names []string) error {
	next, err := q.nextInit(ctx, worker, places, names)
	if err != nil || next == nil || next.class >= ordinary {
		return err
	}
	return store.Exec(ctx, q.db, statement("displace_init"), worker)
}

// nextInit returns the most urgent initialization that a worker's disks can have; nil if there is none.
func (q *Queue) nextInit(ctx context.Context, worker, places string, names []string) (*initialization, error) {
	timeout := q.cfg.WorkerTimeout.Milliseconds()
	open, err := store.Query[initialization](ctx, q.db, statement("init_candidates"), worker, names, timeout).
		Into(func(i *initialization) []any {
			return []any{
				&i.id, &i.At.Disk, &i.At.Place, &i.Units, &i.Placement, &i.Dir, &i.phase, &i.done, &i.Reserved,
				&i.MovingTo.Disk, &i.MovingTo.Place, &i.drained, &i.class,
			}
		}).All()
	if err != nil || len(open) == 0 {
		return nil, err
	}
	foreign := func(d read.Disk) bool {
		return !slices.Contains(names, d.Name) || !strings.HasPrefix(d.Place.String(), places)
	}
	all, e1 := read.Disks(ctx, q.db, names)
	disks := slices.DeleteFunc(slices.Clone(all), foreign)
	if e1 == nil && slices.ContainsFunc(open, func(i initialization) bool { return i.drained }) {
		all, e1 = read.Disks(ctx, q.db, nil)
	}
	p := &progress{now: q.cfg.Now(), epoch: q.cfg.Epoch, unit: q.verifier.Params().LabelsPerUnit}
	e2 := q.db.QueryRow(ctx, statement("init_speed")).Scan(&p.perSecond)
	p.running, err = store.Query[initialization](ctx, q.db, statement("init_running"), timeout).
		Into(func(i *initialization) []any { return []any{&i.registration, &i.Units, &i.done} }).All()
	if err := errors.Join(e1, e2, err); err != nil {
		return nil, fmt.Errorf("order initializations: %w", err)
	}
	var next *initialization
	for i := range open {
		candidate := &open[i]
		candidate.disk = candidate.Target(disks, all, q.unitBytes(), p.now)
		if candidate.disk == nil || foreign(*candidate.disk) {
			continue
		}
		candidate.registration = p.reachable(candidate)
		if next == nil || p.compare(candidate, next) < 0 {
			next = candidate
		}
	}
	return next, nil
}

func (q *Queue) takeInit(ctx context.Context, worker string, i *initialization) (contract.Task, error) {
	t := contract.Task{ID: i.id, Kind: contract.PostInit, Disk: i.disk.Name, Place: i.disk.Place.String()}
	var lost bool
	var in contract.PostInitInput
	err := store.RetryTx(ctx, q.db, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, statement("lock_data_of"), i.id); err != nil { // in the order of a revision
			return err
		}
		return tx.QueryRow(ctx, statement("take_init"), worker, i.id, t.Disk, q.cfg.WorkerTimeout.Milliseconds(),
			i.registration, t.Place).
			Scan(&t.Attempt, &t.Node, &t.Input, &lost, &t.Dir, &t.SourceDisk, &t.SourceDir, &t.Deletable)
	})
	if err != nil {
		return t, err
	}
	if lost {
		q.metrics.ended.WithLabelValues(t.Kind.String(), "lost").Inc()
	}
	q.metrics.ended.WithLabelValues(t.Kind.String(), "taken").Inc()
	if err := protobuf.Unmarshal(t.Input, &in); err != nil {
		return t, err
	}
	// A worker does not know whose labels a directory has if their metadata is lost.
	in.Shrink = t.Deletable > 0
	in.Source = t.SourceDisk
	if i.drained {
		in.Dir = ""
	} else if i.disk.Has(t.Dir) {
		in.Dir = cmp.Or(in.Dir, t.Dir)
	}
	in.Rank = uint64(i.registration)<<rankIDBits | i.id%(1<<rankIDBits)
	t.Input = protobuf.MustMarshal(&in)
	return t, nil
}

// progress is the state of the initializations of all workers.
type progress struct {
	now   time.Time
	epoch time.Duration
	// unit is in labels. perSecond is the speed of all workers together; 0 is unknown.
	unit      uint64
	perSecond float64
	running   []initialization
}

// left returns the labels that an initialization lacks.
func (p *progress) left(i *initialization) float64 {
	return max(0, float64(i.Units)*float64(p.unit)-float64(i.done))
}

// reachable returns the first registration before which an initialization can end, after the running ones that are at
// least as urgent.
func (p *progress) reachable(i *initialization) int64 {
	alone := p.registrationAfter(i.phase, p.left(i))
	labels := p.left(i)
	for k := range p.running {
		if other := &p.running[k]; other.registration <= alone {
			labels += p.left(other)
		}
	}
	return p.registrationAfter(i.phase, labels)
}

// registrationAfter returns the Unix time of the first registration of a phase once some labels are computed.
func (p *progress) registrationAfter(phase int64, labels float64) int64 {
	end := p.now.UnixMilli()
	epoch := p.epoch.Milliseconds()
	if p.perSecond > 0 {
		end += int64(1000 * min(labels/p.perSecond, maxWait))
	}
	return (end + ((phase-end)%epoch+epoch)%epoch) / 1000
}

// compare orders initializations by urgency. Of those for one registration, the shortest goes first, so that as many as
// possible reach it.
func (p *progress) compare(a, b *initialization) int {
	return cmp.Or(cmp.Compare(a.class, b.class), cmp.Compare(a.registration, b.registration),
		cmp.Compare(p.left(a), p.left(b)), cmp.Compare(a.id, b.id))
}
