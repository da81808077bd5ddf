package cpu

import (
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/post"
)

// Engine computes a range of labels on several goroutines. Each keeps its scratch
// memory (128·N bytes a lane) between calls. It must be used by one goroutine at a
// time.
type Engine struct {
	workers  int
	nice     int
	cost     post.Scrypt
	labelers []*post.Labeler
	trial    laneTrial
}

var _ post.Engine = (*Engine)(nil)

// New returns an engine with at least one worker.
func New(workers int) *Engine { return &Engine{workers: max(workers, 1)} }

// NewNice returns an engine whose threads run at a lower priority (see Nice).
func NewNice(workers, level int) *Engine {
	e := New(workers)
	e.nice = level
	return e
}

// runLabels is the number of labels per unit of work: enough to fill the lanes, but
// small, so that all workers end at about the same time.
const runLabels = 8

// Labels implements post.Engine.
func (e *Engine) Labels(job post.LabelJob, out []byte) (post.NonceSearch, error) {
	if err := e.prepare(post.Scrypt{N: job.N, R: 1, P: 1}); err != nil {
		return post.NonceSearch{}, err
	}
	searches := make([]post.NonceSearch, e.workers)
	var next atomic.Uint64
	var wg actor.Group
	lanes := e.trial.lanes()
	started := time.Now()
	for w := range e.workers {
		e.labelers[w].SetLanes(lanes)
		wg.Spawn(func() { e.work(w, job, out, &next, &searches[w]) })
	}
	wg.Join()
	if len(out) >= e.workers*runLabels*post.LabelSize { // a smaller call leaves workers idle, and would seem slow
		e.trial.record(float64(len(out)) / time.Since(started).Seconds())
	}
	if job.Difficulty == nil {
		return post.NonceSearch{}, nil
	}
	found := post.NonceSearch{Limit: *job.Difficulty}
	for i := range searches {
		found.Merge(&searches[i])
	}
	return found, nil
}

func (e *Engine) prepare(cost post.Scrypt) error {
	if e.cost == cost && e.labelers != nil {
		return nil
	}
	labelers := make([]*post.Labeler, e.workers)
	for i := range labelers {
		l, err := post.NewLabeler(cost)
		if err != nil {
			return err
		}
		labelers[i] = l
	}
	e.cost = cost
	e.labelers = labelers
	e.trial = laneTrial{all: labelers[0].Lanes()}
	return nil
}

// work is worker w. It takes runs of labels from the shared counter next, until out is full.
func (e *Engine) work(w int, job post.LabelJob, out []byte, next *atomic.Uint64, found *post.NonceSearch) {
	Nice(e.nice)
	var search *post.NonceSearch
	if job.Difficulty != nil {
		search = found
		search.Limit = *job.Difficulty
	}
	total := uint64(len(out)) / post.LabelSize
	for {
		from := next.Add(runLabels) - runLabels
		if from >= total {
			return
		}
		to := min(from+runLabels, total)
		e.labelers[w].Range(job.Commitment, job.Start+from, out[from*post.LabelSize:to*post.LabelSize], search)
	}
}
