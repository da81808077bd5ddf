package atx

import (
	"errors"
	"slices"
	"time"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Errors of building a NIPoST (spec 04 §5.5).
var (
	// ErrChallengeExpired: the identity must drop the challenge and build a new one.
	ErrChallengeExpired = errors.New("nipost challenge expired")
	// ErrPoetUnstable: the identity keeps its progress and retries later.
	ErrPoetUnstable = errors.New("poet is unstable")
	// ErrPoetMismatch: the identity is registered only with PoETs that are not
	// configured.
	ErrPoetMismatch = errors.New("registered poets are not configured")
)

// Progress describes which steps an identity has completed for its challenge.
type Progress struct {
	// Registered has the addresses of the PoETs that accepted the challenge.
	Registered []string
	// Tried: registration was attempted in this pass.
	Tried bool
	// ProofChosen: a PoET proof and the membership in it are stored.
	ProofChosen bool
	// PostDone: the PoST proof for it is stored.
	PostDone bool
}

// Step is the next step for a NIPoST. Exactly one of Register, Fetch and Prove is set,
// or none if the NIPoST is complete.
type Step struct {
	// Register has the PoETs for registration. The request has Deadline as the latest
	// useful time of the proof, and is aborted at Abort.
	Register []string
	Deadline time.Time
	// Fetch has the PoETs whose proofs to fetch after the end of the round.
	Fetch []string
	// Prove: create a PoST proof before Abort.
	Prove bool
	Abort time.Time
}

// NextStep returns the next step of an identity for the challenge of a publish epoch
// (spec 04 §5.8–5.10). configured has the addresses of the PoETs. The errors are
// ErrChallengeExpired, ErrPoetUnstable and ErrPoetMismatch.
func (c Calendar) NextStep(publish wire.EpochID, now time.Time, configured []string, p Progress) (Step, error) {
	usable, absent := split(configured, p.Registered)
	closed := now.After(c.RoundStart(publish))
	switch {
	case len(absent) == 0:
	case closed && len(p.Registered) == 0:
		return Step{}, ErrChallengeExpired
	case closed && len(usable) == 0:
		return Step{}, ErrPoetMismatch
	case closed:
	case !p.Tried:
		return Step{Register: absent, Deadline: c.ProofDeadline(publish), Abort: c.RoundStart(publish)}, nil
	case len(usable) == 0:
		return Step{}, ErrPoetUnstable
	}
	switch {
	case p.PostDone:
		return Step{}, nil
	case p.ProofChosen && now.After(c.PublishEnds(publish)):
		return Step{}, ErrChallengeExpired
	case p.ProofChosen:
		return Step{Prove: true, Abort: c.PublishEnds(publish)}, nil
	case now.After(c.ProofDeadline(publish)):
		return Step{}, ErrChallengeExpired
	case len(usable) == 0: // no PoETs are configured
		return Step{}, ErrPoetUnstable
	}
	return Step{Fetch: usable}, nil
}

// split separates configured PoETs with a registration from those without.
func split(configured, registered []string) (usable, absent []string) {
	for _, poet := range configured {
		if slices.Contains(registered, poet) {
			usable = append(usable, poet)
		} else {
			absent = append(absent, poet)
		}
	}
	return usable, absent
}

// FetchedProof is a PoET's proof with the identity's challenge as a member.
type FetchedProof struct {
	Poet   string
	Leaves uint64
}

// BestProof returns the proof with the most leaves; of equal ones the first. Without
// proofs it fails with ErrPoetUnstable (spec 04 §5.9.5).
func BestProof(fetched []FetchedProof) (FetchedProof, error) {
	if len(fetched) == 0 {
		return FetchedProof{}, ErrPoetUnstable
	}
	best := fetched[0]
	for _, f := range fetched[1:] {
		if f.Leaves > best.Leaves {
			best = f
		}
	}
	return best, nil
}

// ProofDue returns when to request the proof of a round whose PoET claims an end. A claim that is later
// than the network's schedule, or earlier by more than a cycle gap, is ignored.
func (c Calendar) ProofDue(publish wire.EpochID, claimed time.Time) time.Time {
	ends := c.RoundEnds(publish)
	if claimed.After(ends) || claimed.Before(ends.Add(-c.Poet.CycleGap)) {
		return ends
	}
	return claimed
}

// ProofPatience returns until when an identity that has a proof waits for the proofs of other PoETs: usually,
// and if it has a ShortProof. The rest of the cycle gap is for its PoST proof. now is when it began to ask.
func (c Calendar) ProofPatience(publish wire.EpochID, now time.Time) (usual, longest time.Time) {
	patience := c.Poet.CycleGap / 6
	ends := c.RoundEnds(publish)
	if timeout := c.Poet.RequestTimeout; timeout > 0 {
		patience = min(patience, timeout)
	}
	return ends.Add(max(now.Sub(ends), 0) + patience), ends.Add(c.Poet.CycleGap / 2)
}

// ShortProof reports whether a proof has no ticks, or less than half of the ticks of the positioning ATX.
func ShortProof(ticks, positioning uint64) bool { return ticks == 0 || ticks < positioning/2 }

// ProofJitter returns the limits of the random delay between the end of a round and the
// request for its proof (spec 04 §4).
func (c Calendar) ProofJitter() (low, high time.Duration) {
	return c.Poet.CycleGap / 5000, c.Poet.CycleGap / 2500
}
