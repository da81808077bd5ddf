package beacon

import (
	"fmt"

	"github.com/smeshery/smeshery/pkg/fixed"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Beacon returns the epoch's beacon (spec 05 §18.3); false if it is not known. It returns the errors of
// Reader.
func (p *Protocol) Beacon(epoch wire.EpochID) (wire.Beacon, bool, error) {
	if b, ok := p.beacons[epoch]; ok {
		return b, true, nil
	}
	b, ok, err := p.reader.Beacon(epoch)
	if err != nil {
		return b, false, fmt.Errorf("beacon of epoch %s: %w", epoch, err)
	}
	return b, ok, nil
}

// ConflictError means that an epoch already has another beacon, which is kept.
type ConflictError struct {
	Epoch      wire.EpochID
	Known, New wire.Beacon
}

func (e *ConflictError) Error() string {
	return fmt.Sprintf("epoch %s has beacon %s, not %s", e.Epoch, e.Known, e.New)
}

// setBeacon sets a beacon that was computed by the protocol or from ballots.
func (p *Protocol) setBeacon(epoch wire.EpochID, beacon wire.Beacon) error {
	if known, ok := p.beacons[epoch]; ok {
		if known == beacon {
			return nil
		}
		return &ConflictError{epoch, known, beacon}
	}
	p.store(Record{Epoch: epoch, Beacon: beacon})
	return nil
}

// Fallback sets a beacon from a bootstrap update, which replaces any other; zero is
// ignored (spec 05 §18.4).
func (p *Protocol) Fallback(epoch wire.EpochID, beacon wire.Beacon) Effects {
	if beacon != (wire.Beacon{}) {
		p.store(Record{Epoch: epoch, Beacon: beacon, Overwrite: true})
	}
	return p.flush()
}

func (p *Protocol) store(r Record) {
	p.beacons[r.Epoch] = r.Beacon
	p.out.Persist = append(p.out.Persist, r)
	p.out.Events = append(p.out.Events, r)
}

// BallotReport is the beacon in one valid ballot, with the ballot's weight (spec 05 §18.2).
type BallotReport struct {
	Ballot wire.BallotID
	Beacon wire.Beacon
	Proofs uint32    // number of eligibility proofs
	Per    fixed.Num // weight of one eligibility, from EligibilityWeight
	// Quorum is the weight that the beacon needs under the strict rules, in place of a number of eligibilities (spec 10
	// §9). It is 0 without them.
	Quorum uint64
}

// EligibilityWeight returns the weight of one eligibility: the ATX's weight divided by
// the number of eligibilities in the epoch, with the protocol's rounding. eligibilities
// must not be 0.
func EligibilityWeight(atxWeight uint64, eligibilities uint32) fixed.Num {
	return new(fixed.Calc).DivUint64(atxWeight, uint64(eligibilities))
}

// ballotTally collects the reports for an epoch; sides are in order of arrival.
type ballotTally struct {
	sides    []*ballotSide
	byBeacon map[wire.Beacon]*ballotSide
	weight   fixed.Num
}

type ballotSide struct {
	beacon  wire.Beacon
	ballots map[wire.BallotID]struct{}
	weight  fixed.Num
	units   int
}

func (t *ballotTally) add(r BallotReport) {
	side := t.byBeacon[r.Beacon]
	if side == nil {
		side = &ballotSide{beacon: r.Beacon, ballots: map[wire.BallotID]struct{}{}}
		t.sides = append(t.sides, side)
		t.byBeacon[r.Beacon] = side
	}
	if _, known := side.ballots[r.Ballot]; known {
		return
	}
	var c fixed.Calc
	added := c.Mul(r.Per, fixed.Int(int64(r.Proofs)))
	weight := c.Add(side.weight, added)
	if c.Err() != nil {
		return // more than the weight of any network
	}
	side.ballots[r.Ballot] = struct{}{}
	side.weight = weight
	side.units += int(r.Proofs)
	t.weight = t.weight.Add(added)
}

// decide returns the beacon to adopt after a report, if there is one.
func (t *ballotTally) decide(r BallotReport, enough int) (beacon wire.Beacon, ok bool) {
	if r.Quorum == 0 {
		return t.choose(enough)
	}
	side := t.byBeacon[r.Beacon]
	hasQuorum := !side.weight.Less(fixed.FromUint64(r.Quorum))
	hasMajority := side.weight.Greater(t.weight.Sub(side.weight))
	return r.Beacon, hasQuorum && hasMajority
}

// choose returns the beacon of the majority, else the one with the most weight, and of
// equal ones the first. ok is false while there are too few eligibilities.
func (t *ballotTally) choose(enough int) (beacon wire.Beacon, ok bool) {
	var c fixed.Calc
	var total, best fixed.Num
	var units int
	for _, s := range t.sides {
		total = c.Add(total, s.weight)
		units += s.units
	}
	half := c.Div(total, fixed.Int(2))
	if units < enough || c.Err() != nil {
		return beacon, false
	}
	for _, s := range t.sides {
		if s.weight.Greater(half) {
			return s.beacon, s.beacon != wire.Beacon{}
		}
		if s.weight.Greater(best) {
			beacon = s.beacon
			best = s.weight
		}
	}
	return beacon, beacon != wire.Beacon{}
}

// ReportBallot adds the beacon in a valid ballot of the epoch. Errors are internal, or a
// *ConflictError.
func (p *Protocol) ReportBallot(epoch wire.EpochID, r BallotReport) (Effects, error) {
	if _, known, err := p.Beacon(epoch); err != nil || known {
		delete(p.ballots, epoch) // it would grow by each of the epoch's millions of ballots
		return p.flush(), err
	}
	t := p.ballots[epoch]
	if t == nil {
		t = &ballotTally{byBeacon: make(map[wire.Beacon]*ballotSide)}
		p.ballots[epoch] = t
	}
	t.add(r)
	var err error
	if beacon, ok := t.decide(r, p.params.WeightUnits); ok {
		err = p.setBeacon(epoch, beacon)
	}
	return p.flush(), err
}
