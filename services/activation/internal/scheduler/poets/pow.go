package poets

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
)

const (
	// maxDifficulty takes a core about as long as mainnet's window for registrations lasts.
	maxDifficulty = 32
	// maxPowChallenge is twice the size of the challenges of PoETs.
	maxPowChallenge = 64
	// powStep is how many nonces are tried before the core goes to the next PoET.
	powStep = 1 << 9
)

// ErrDifficulty means that a proof of work would not be found in time.
var ErrDifficulty = errors.New("proof of work is too difficult")

// powParams returns the PoET's parameters for proofs of work, cached for PowParamsTTL. It rejects absurd parameters.
func (s *Server) powParams(ctx context.Context) (poet.PowParams, error) {
	return s.pow.Get(ctx, s.deps.Now, s.cfg.PowParamsTTL, func(ctx context.Context) (poet.PowParams, error) {
		ctx, cancel := context.WithTimeout(ctx, min(s.cfg.RequestTimeout, MaxTry))
		defer cancel()
		params, err := s.client.PowParams(ctx)
		switch {
		case err != nil:
			err = fmt.Errorf("pow params: %w", err)
		case params.Difficulty > maxDifficulty:
			err = fmt.Errorf("%w: %d bits, expected at most %d", ErrDifficulty, params.Difficulty, maxDifficulty)
		case len(params.Challenge) > maxPowChallenge:
			err = fmt.Errorf("%w: challenge of %d bytes for proofs of work", rest.ErrMalformed, len(params.Challenge))
		}
		return params, err
	})
}

// solver is a PoET's share of the cores. All PoETs have the same number of searches, which use
// the cores in turns of one step. So each gets an equal part, whatever its difficulty is.
type solver struct {
	searches *semaphore.Weighted
	// cores are the same for all PoETs.
	cores *semaphore.Weighted
	// last has the nanoseconds of the last proof of work for any PoET.
	last *atomic.Int64
}

// powSearch is how far a proof of work has come: nonce is the solution, or the next one to try.
type powSearch struct {
	params poet.PowParams
	nonce  uint64
	solved bool
	// extraBits is how much more work than params a flooded PoET has asked for.
	extraBits uint32
	// took is the time on a core.
	took time.Duration
}

// target returns the parameters that the search has to meet.
func (s *powSearch) target() poet.PowParams {
	return poet.PowParams{Challenge: s.params.Challenge, Difficulty: s.params.Difficulty + s.extraBits}
}

// raise makes a solved search go on to the next nonce that is better. The PoET does not say in a field how much work it
// needs, but this wastes none: the first nonce that is good enough is better than all before it.
func (s *powSearch) raise(r *Registration) {
	reached := poet.PowBits(s.params, r.Node[:], r.Challenge[:], s.nonce)
	s.extraBits = reached + 1 - s.params.Difficulty
	s.solved = false
}

// solve continues a search until it has a solution or ctx ends. It gives up its core after each step.
func (s solver) solve(ctx context.Context, search *powSearch, r *Registration) error {
	if search.solved {
		return nil
	}
	if s.searches.Acquire(ctx, 1) != nil {
		return fmt.Errorf("proof of work: %w", context.Cause(ctx))
	}
	defer s.searches.Release(1)
	for !search.solved {
		if s.cores.Acquire(ctx, 1) != nil {
			return fmt.Errorf("%w: %d bits: %w", ErrDifficulty, search.target().Difficulty, context.Cause(ctx))
		}
		s.step(search, r)
	}
	return nil
}

// step tries the next nonces, and then releases the core that the caller has acquired.
func (s solver) step(search *powSearch, r *Registration) {
	defer s.cores.Release(1)
	began := time.Now()
	nonce, found := poet.SolvePow(search.target(), r.Node[:], r.Challenge[:], search.nonce, powStep)
	search.took += time.Since(began)
	search.nonce += powStep
	if found {
		search.nonce = nonce
		search.solved = true
		s.last.Store(int64(search.took))
	}
}
