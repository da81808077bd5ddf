package poet

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/health"
)

const (
	// maxExtraBits is exceeded by half a million new keys in one round, which make the next key's work 16 times harder.
	maxExtraBits = 3
	// maxProofDelay is the share of the cycle gap that the proof of a round may take.
	maxProofDelay = 0.1
	// maxStall is for how long a round may gain no leaves.
	maxStall = 5 * time.Minute
)

// roundWatch finds the problems of the PoET's rounds.
type roundWatch struct {
	service *Service
	// leaves is the number that the round has had since advanced.
	leaves   uint64
	advanced time.Time
}

func (w *roundWatch) findings() (found []health.Finding) {
	if r := w.service.registry.Load(); r != nil && r.ExtraBits() > maxExtraBits {
		found = append(found, health.Finding{Code: health.PoetFlooded, Value: float64(r.ExtraBits())})
	}
	if worker := w.service.worker.Load(); worker != nil {
		_, leaves := worker.Leaves()
		found = append(found, w.checkRound(time.Now(), leaves, worker.ProofDelay())...)
	}
	return found
}

func (w *roundWatch) checkRound(now time.Time, leaves uint64, proofDelay float64) []health.Finding {
	// The leaves also stand still between two rounds, and while the proof is computed.
	if leaves != w.leaves || leaves == 0 || proofDelay > 0 {
		w.leaves, w.advanced = leaves, now
	}
	switch {
	case proofDelay > maxProofDelay:
		const late = "The PoET has no proof after {percent} of the cycle gap"
		return []health.Finding{{Code: health.PoetStopped, Subject: late, Value: proofDelay}}
	case now.Sub(w.advanced) > maxStall:
		return []health.Finding{{Code: health.PoetStopped, Subject: "The PoET's current round is making no progress"}}
	default:
		return nil
	}
}
