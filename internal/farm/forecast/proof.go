package forecast

import (
	"math"
	"time"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
)

// steps is the number of parts of the data over which a pass is integrated.
const steps = 128

// Model has what follows from a network's PoST parameters. It does not change, so it is safe for concurrent use.
type Model struct {
	unitBytes, unitHashes float64
	// logChanceTooFew has the logarithm of the chance that a nonce has fewer than K2 labels, after 0, 1, … steps.
	logChanceTooFew [steps + 1]float64
}

// New returns the model of a network. It uses K1, K2, LabelsPerUnit and PowDifficulty.
func New(p network.PostParams) *Model {
	m := &Model{unitBytes: float64(p.LabelsPerUnit) * post.LabelSize, unitHashes: Hashes(p.PowDifficulty)}
	for i := 1; i <= steps; i++ {
		mean := float64(p.K1) * float64(i) / steps
		chance := 0.0
		for k, term := uint32(0), -mean; k < p.K2; k++ { // term is the logarithm of the Poisson chance of k labels
			chance += math.Exp(term)
			term += math.Log(mean / float64(k+1))
		}
		m.logChanceTooFew[i] = math.Log(min(chance, 1))
	}
	return m
}

// Hashes returns the expected number of hashes for a proof of work with a difficulty, which is big endian.
func Hashes(difficulty [32]byte) float64 {
	chance := 0.0
	for i, b := range difficulty {
		chance += math.Ldexp(float64(b), -8*(i+1))
	}
	return 1 / max(chance, math.Ldexp(1, -256))
}

// Bytes returns the size of the data of a number of units.
func (m *Model) Bytes(units uint32) float64 { return m.unitBytes * float64(units) }

// Proof is the expected cost of a proof with a number of nonces in each pass.
type Proof struct {
	Nonces uint32
	// FurtherPass is the chance that a pass finds no proof.
	FurtherPass float64
	Passes      float64
	// Share is the part of the data that all passes read together; Deviation is its standard deviation.
	Share, Deviation float64
	// Hashes is the k2pow of all passes for each unit of the data.
	Hashes float64
}

// Proof returns the cost of a proof. nonces is rounded down to whole groups, of which there is at least one.
func (m *Model) Proof(nonces uint32) Proof {
	groups := min(max(nonces, post.NoncesPerGroup), post.NumNonces) / post.NoncesPerGroup
	p := Proof{Nonces: groups * post.NoncesPerGroup}

	// A pass reads a part of the data if no nonce has succeeded before it. Integrating that chance by the trapezoidal
	// rule gives the share that one pass reads, and its moment for the variance.
	var sharePerPass, moment float64
	for i, logChanceTooFew := range m.logChanceTooFew {
		part := math.Exp(float64(p.Nonces)*logChanceTooFew) / steps
		if i == 0 || i == steps {
			part /= 2
		}
		sharePerPass += part
		moment += part * float64(i) / steps
	}
	p.FurtherPass = math.Exp(float64(p.Nonces) * m.logChanceTooFew[steps])

	// Each pass counts with the chance that all passes before it have failed.
	meanSquare := 0.0
	chanceOfPass := 1.0
	for pass := range post.NumNonces / p.Nonces {
		p.Passes += chanceOfPass
		// The mean square of the share is the integral of 2x times the chance of reading beyond x. Here x starts at
		// pass.
		meanSquare += 2 * chanceOfPass * (float64(pass)*sharePerPass + moment)
		chanceOfPass *= p.FurtherPass
	}
	p.Share = p.Passes * sharePerPass
	p.Hashes = p.Passes * float64(groups) * m.unitHashes
	p.Deviation = math.Sqrt(max(meanSquare-p.Share*p.Share, 0))
	return p
}

func (p Proof) groups() float64 { return float64(p.Nonces / post.NoncesPerGroup) }

// Never is the longest duration that a forecast has, as for a disk with a rate of zero. Some of them can be added.
const Never = 10 * 365 * 24 * time.Hour

func duration(seconds float64) time.Duration {
	return time.Duration(max(min(seconds, Never.Seconds()), -Never.Seconds()) * float64(time.Second))
}

// secondsFor returns the time for an amount of work at a rate, which may be zero or not a number.
func secondsFor(work, rate float64) float64 {
	switch {
	case work == 0:
		return 0
	case rate > 0:
		return min(work/rate, Never.Seconds())
	}
	return Never.Seconds()
}
