package gpuworker

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/smeshery/smeshery/pkg/post"
)

// overtakenAfter is how long a range may hold up the ranges after it. An honest server needs two times rangeTime,
// and up to seven times when it replaces a device.
const overtakenAfter = 4 * time.Second

// piece is a range in the window. It is missing without a worker, and complete with labels.
type piece struct {
	order
	worker   string
	assigned time.Time
	labels   []byte
}

// window has the ranges from the next label of the caller on, without a gap.
type window struct {
	// size is in labels, and end is the index after the data.
	size, end uint64

	mu         sync.Mutex
	commitment [32]byte
	// The pieces are from position to next. No new one reaches beyond limit.
	position, next, limit uint64
	pieces                []*piece
	// changed is closed, and replaced, at each change.
	changed chan struct{}
}

// change calls f with the lock, and notifies those who wait.
func (w *window) change(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
	close(w.changed)
	w.changed = make(chan struct{})
}

// seek prepares for a call. It discards the pieces unless the call continues the last one.
func (w *window) seek(job *post.LabelJob, count uint64) {
	w.change(func() {
		if job.Commitment != w.commitment || job.Start != w.position {
			w.commitment = job.Commitment
			w.position = job.Start
			w.next = job.Start
			w.pieces = nil
		}
		w.limit = max(w.end, job.Start+count)
		if job.Start >= w.end { // a search for the nonce, of which an eighth of the data has one on average
			w.limit += w.end / 8
		}
	})
}

// missing returns the number of labels that the data lacks.
func (w *window) missing() uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.end - min(w.position, w.end)
}

// vacancy returns the index of the first missing piece, or of a new piece; -1 if there is no work for the worker.
// The caller must hold the lock.
func (w *window) vacancy(worker string) int {
	var held uint64
	for _, p := range w.pieces {
		if p.worker == worker && p.labels == nil {
			held += uint64(p.Count)
		}
	}
	if held >= w.size/2 {
		return -1
	}
	i := slices.IndexFunc(w.pieces, func(p *piece) bool { return p.worker == "" })
	hasRoom := w.next < w.limit && w.next-w.position < w.size
	if i < 0 && hasRoom {
		return len(w.pieces)
	}
	return i
}

// awaitWork reports whether there is work for a worker before ctx ends.
func (w *window) awaitWork(ctx context.Context, worker string) bool {
	for ctx.Err() == nil {
		w.mu.Lock()
		vacant := w.vacancy(worker) >= 0
		changed := w.changed
		w.mu.Unlock()
		if vacant {
			return true
		}
		select {
		case <-ctx.Done():
		case <-changed:
		}
	}
	return false
}

// assign returns a piece of at most offer labels; nil if there is no work. The caller must settle it.
func (w *window) assign(worker string, offer uint32) *piece {
	w.mu.Lock()
	defer w.mu.Unlock()
	i := w.vacancy(worker)
	if i < 0 {
		return nil
	}
	if i == len(w.pieces) {
		count := min(uint64(offer), w.limit-w.next)
		w.pieces = append(w.pieces, &piece{order: order{w.commitment, w.next, uint32(count)}})
		w.next += count
	}
	p := w.pieces[i]
	if p.Count > offer {
		rest := &piece{order: order{p.Commitment, p.Start + uint64(offer), p.Count - offer}}
		p.Count = offer
		w.pieces = slices.Insert(w.pieces, i+1, rest)
	}
	p.worker = worker
	p.assigned = time.Now()
	return p
}

// settle stores the labels of a piece. Without labels, the piece is missing again.
func (w *window) settle(p *piece, labels []byte) {
	w.change(func() {
		p.labels = labels
		if labels == nil {
			p.worker = ""
		}
	})
}

// first returns the first piece if it is complete. Otherwise it returns a channel to wait for, and the piece's worker
// if the others have overtaken it by a quarter of the window.
func (w *window) first() (complete *piece, changed <-chan struct{}, overtaken string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.pieces) == 0 {
		return nil, w.changed, ""
	}
	first := w.pieces[0]
	if first.labels != nil {
		return first, nil, ""
	}
	var completeLabels uint64
	for _, p := range w.pieces {
		completeLabels += uint64(len(p.labels)) / post.LabelSize
	}
	if completeLabels >= w.size/4 && time.Since(first.assigned) > overtakenAfter {
		overtaken = first.worker
	}
	return nil, w.changed, overtaken
}

// consume removes labels from the first piece.
func (w *window) consume(count uint32) {
	w.change(func() {
		p := w.pieces[0]
		w.position += uint64(count)
		p.Start = w.position
		p.Count -= count
		p.labels = p.labels[count*post.LabelSize:]
		if p.Count == 0 {
			w.pieces = slices.Delete(w.pieces, 0, 1)
		}
	})
}
