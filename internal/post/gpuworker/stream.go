package gpuworker

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/post"
)

// resolveInterval is how often names are resolved, and servers without a session are dialed.
const resolveInterval = 5 * time.Second

// ErrStopped means that the context of a stream has ended.
var ErrStopped = errors.New("label stream stopped")

// Data describes what a stream is for.
type Data struct {
	// N is the scrypt cost.
	N uint64
	// End is the index after the last label that the caller needs.
	End uint64
	// Rank orders the streams that have the same certificate: their share of the turns goes to the lowest.
	Rank uint64
}

// Stream is a post.Engine for the data of one identity. It is fast if each call continues the one before. A call waits
// as long as no server works for it.
type Stream struct {
	client  *Client
	data    Data
	window  *window
	checker *checker
	group   *actor.Group
	done    <-chan struct{}
	// sessions has the addresses that are dialed or connected.
	sessions sync.Map
}

var _ post.Engine = (*Stream)(nil)

// Open returns a stream. It connects at its first call, and works until ctx ends. The caller must close it.
func (c *Client) Open(ctx context.Context, data Data) (*Stream, error) {
	check, err := newChecker(data.N, c.labeler)
	if err != nil {
		return nil, err
	}
	group, ctx := actor.NewGroup(ctx)
	s := &Stream{
		client: c, data: data, checker: check, group: group, done: ctx.Done(),
		window: &window{size: c.window, end: data.End, changed: make(chan struct{})},
	}
	for _, name := range c.names {
		group.Spawn(func() { s.follow(ctx, name) })
	}
	return s, nil
}

// Close ends all connections.
func (s *Stream) Close() { s.group.Stop() }

// BatchSize returns how many labels a call should have: a 64th of the data, from 16 KiB to 4 MiB.
func (s *Stream) BatchSize() uint64 { return min(max(s.data.End/64>>10<<10, 1<<10), 1<<18) }

// follow starts a session with each server of a name, as long as there is work.
func (s *Stream) follow(ctx context.Context, name string) {
	resolved := true
	for s.window.awaitWork(ctx, name) {
		addresses, err := s.client.resolve(ctx, name)
		firstFailure := err != nil && resolved
		if firstFailure && ctx.Err() == nil {
			s.client.log.Warn("GPU workers not found; waiting", "name", name, telemetry.KeyErr, err)
			s.client.workers.noteFailedSearch(err)
		}
		resolved = err == nil
		for _, address := range addresses {
			if _, running := s.sessions.LoadOrStore(address, nil); !running {
				s.group.Spawn(func() {
					defer s.sessions.Delete(address)
					s.session(ctx, address)
				})
			}
		}
		_ = actor.Sleep(ctx, resolveInterval) // awaitWork notices the end of ctx
	}
}

// Labels implements post.Engine. No server can make it fail.
func (s *Stream) Labels(job post.LabelJob, out []byte) (found post.NonceSearch, _ error) {
	if job.N != s.data.N {
		return found, fmt.Errorf("%w: N is %d, expected the stream's %d", post.ErrScryptParams, job.N, s.data.N)
	}
	if job.Difficulty != nil {
		found.Limit = *job.Difficulty
	}
	s.client.workers.countStream(1)
	defer s.client.workers.countStream(-1)
	s.window.seek(&job, uint64(len(out))/post.LabelSize)
	for len(out) >= post.LabelSize {
		p, err := s.next()
		if err != nil {
			return post.NonceSearch{}, err
		}
		labels := p.labels[:min(len(p.labels), len(out))]
		if err := s.inspect(p, labels, job.Difficulty, &found); err != nil {
			s.client.workers.drop(p.worker, Wrong, err)
			continue
		}
		copied := copy(out, labels)
		out = out[copied:]
		s.window.consume(uint32(len(labels) / post.LabelSize))
	}
	return found, nil
}

// next waits until the first piece is complete.
func (s *Stream) next() (*piece, error) {
	check := time.NewTicker(overtakenAfter / 6)
	defer check.Stop()
	for {
		p, changed, overtaken := s.window.first()
		switch {
		case p != nil && s.client.workers.distrusted(p.worker):
			s.window.settle(p, nil) // all its pieces are computed again, even if they have passed their samples
			continue
		case p != nil:
			return p, nil
		case overtaken != "":
			s.client.workers.drop(overtaken, Stalled, errOvertaken)
		}
		select {
		case <-s.done:
			return nil, ErrStopped
		case <-changed:
		case <-check.C:
		}
	}
}

// maxMissingNonces is the number of VRF nonces that a server may fail to deliver in a row. An honest one exceeds it
// once in e^24 nonces.
const maxMissingNonces = 24

// inspect checks the first labels of a piece for what samples do not cover, and passes their nonces to found.
func (s *Stream) inspect(p *piece, labels []byte, difficulty *[32]byte, found *post.NonceSearch) error {
	// Callers check the last label of a call, and could not name the server that has spoiled it.
	count := uint64(len(labels)) / post.LabelSize
	if _, err := s.checker.compare(&p.order, labels, []uint64{count - 1}); err != nil || difficulty == nil {
		return err
	}
	nonces, err := s.checker.search(&p.order, labels, difficulty, found)
	if err != nil {
		return err
	}
	// A server could hide VRF nonces by spoiling only those labels, which samples would miss. So it fails once its
	// labels lack far more nonces than chance explains.
	s.client.workers.with(p.worker, func(w *worker) {
		if nonces > 0 {
			w.missingNonces = 0
			return
		}
		w.missingNonces += expectedNonces(count, difficulty)
		if w.missingNonces > maxMissingNonces {
			err = fmt.Errorf("%w: no VRF nonce in labels that should have %.0f", errWrong, w.missingNonces)
			w.missingNonces = 0
		}
	})
	return err
}
