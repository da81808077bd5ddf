package postdata

import (
	"context"
	"errors"

	"github.com/smeshery/smeshery/pkg/post"
)

// period is a time in which a Scheduler either runs proofs or is paused.
type period struct {
	context.Context //nolint:containedctx // ends with the period
	end             context.CancelFunc
	paused          bool
}

func newPeriod(paused bool) period {
	ctx, end := context.WithCancel(context.Background())
	return period{ctx, end, paused}
}

// SetPaused pauses or resumes all proofs, also those that begin later. They save their work, and
// release cores and disks. A proof of work that is not solved yet is begun again.
func (s *Scheduler) SetPaused(paused bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.period.paused != paused {
		s.period.end()
		s.period = newPeriod(paused)
	}
}

// unpaused waits until proofs may run, or ctx ends. The context that it returns also ends with the
// next pause.
func (s *Scheduler) unpaused(ctx context.Context) (context.Context, context.CancelFunc) {
	for {
		s.mu.Lock()
		now := s.period
		s.mu.Unlock()
		within, cancel := context.WithCancel(ctx)
		stop := context.AfterFunc(now, cancel)
		release := func() { stop(); cancel() }
		if !now.paused || ctx.Err() != nil {
			return within, release
		}
		<-within.Done()
		release()
	}
}

func (p *prover) passWithPauses(ctx context.Context) (*post.Proof, error) {
	for {
		running, release := p.cfg.Scheduler.unpaused(ctx)
		proof, err := p.pass(running)
		paused := running.Err() != nil && ctx.Err() == nil
		release()
		if !paused || !errors.Is(err, ErrCanceled) {
			return proof, err
		}
		p.save(0)
	}
}
