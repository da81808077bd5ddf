package forecast

import (
	"cmp"
	"slices"
	"time"
)

// Schedule is the timing of a group of PoETs. Its gap ends Phase after the start of an epoch.
type Schedule struct{ Phase, Gap time.Duration }

// CostsEpoch reports whether an identity that changes from s to another schedule must expect to lose an epoch: the
// other round may begin before its pending ATX is published.
func (s Schedule) CostsEpoch(to Schedule) bool { return to.Phase < s.Phase }

// Overhead is the part of a gap in which no proof is made: for the PoET's proof at its start, and for the ATX and the
// registration at its end.
func (s Schedule) Overhead() time.Duration { return s.Gap / 48 }

// reserve is the part of a gap in which a disk does not read: the overhead, and as much for the first k2pow.
func (s Schedule) reserve() time.Duration { return 2 * s.Overhead() }

// Unassigned is the schedule of an identity that has none yet.
const Unassigned = -1

// Identity is an identity on the device of a Division.
type Identity struct {
	Units uint32
	// Schedule is the index of its current schedule. Any other number counts as Unassigned.
	Schedule int
	// Fixed is true if its operator has chosen the schedule.
	Fixed bool
	// Slowness is the time for a byte of its data, divided by the mean of its disk; zero is 1.
	Slowness float64
}

// weight returns the units that take as long at the mean rate of the disk.
func (id Identity) weight() float64 { return float64(id.Units) * cmp.Or(id.Slowness, 1) }

// Division is a physical device whose identities are divided among schedules.
type Division struct {
	Epoch     time.Duration
	Schedules []Schedule
	// Rate is the bytes that the disk delivers in a second; zero is AssumedReadRate.
	Rate float64
	// Nonces is the number in a pass; zero is AssumedNonces.
	Nonces uint32
	// Identities must be in the same order in each call: it decides among equal ones.
	Identities []Identity
}

// Assignment is the result of Divide.
type Assignment struct {
	// Schedules has the index of each identity's schedule.
	Schedules []int
	// Margins has for each schedule the time from the disk's last proof, by a safe estimate, until the identities must
	// publish and register. It is negative if the gap does not fit. Gaps that overlap share the disk.
	Margins []time.Duration
}

// Divide assigns a schedule to each identity so that every gap fits, as far as that is possible.
//
// Identities keep their schedule while its gap fits, and a new one gets the schedule with the most time left. From a
// gap that does not fit, as few identities as possible move, and only to a gap that has room for them. Moves that
// cost no epoch are made first. The others are made only if the gap would otherwise be missed about one time in six,
// or more often. Dividing the result again changes nothing. Without schedules, all identities are Unassigned.
func (m *Model) Divide(d Division) Assignment {
	d.Identities = slices.Clone(d.Identities)
	d.Rate = cmp.Or(d.Rate, AssumedReadRate)
	v := &divider{
		Division: d, model: m, proof: m.Proof(cmp.Or(d.Nonces, AssumedNonces)), loads: make([]load, len(d.Schedules)),
	}
	v.assignAll()
	freeMoves := policy{deviations: safeDeviations}
	costlyMoves := policy{deviations: 1, mayCostEpoch: true}
	for moved := true; moved; {
		moved = v.moveOneOut(freeMoves) || v.moveOneOut(costlyMoves)
	}
	var out Assignment
	for _, id := range v.Identities {
		out.Schedules = append(out.Schedules, id.Schedule)
	}
	for s := range d.Schedules {
		out.Margins = append(out.Margins, duration(v.margin(s, safeDeviations)))
	}
	return out
}

type divider struct {
	Division
	model *Model
	proof Proof
	loads []load // seconds of reading, by schedule
}

// assign gives an identity another schedule, and moves its load there.
func (v *divider) assign(i, to int) {
	id := &v.Identities[i]
	seconds := secondsFor(v.model.Bytes(1)*id.weight(), v.Rate)
	mean := seconds * v.proof.Share
	deviation := seconds * v.proof.Deviation
	if from := id.Schedule; from != Unassigned {
		v.loads[from] = load{v.loads[from].mean - mean, max(v.loads[from].variance-deviation*deviation, 0)}
	}
	id.Schedule = to
	if to != Unassigned {
		v.loads[to].add(mean, deviation)
	}
}

// whileAssigned calls f while an identity has another schedule.
func (v *divider) whileAssigned(i, to int, f func()) {
	from := v.Identities[i].Schedule
	loads := slices.Clone(v.loads)
	v.assign(i, to)
	f()
	v.Identities[i].Schedule = from
	v.loads = loads
}

// assignAll counts the identities that have a schedule, and gives each of the others the schedule that then has the
// most room, the largest identity first.
func (v *divider) assignAll() {
	var unassigned []int
	for i, id := range v.Identities {
		v.Identities[i].Schedule = Unassigned // so that assign subtracts no load that was never added
		if id.Schedule >= 0 && id.Schedule < len(v.Schedules) {
			v.assign(i, id.Schedule)
		} else {
			unassigned = append(unassigned, i)
		}
	}
	slices.SortStableFunc(unassigned, func(a, b int) int {
		return cmp.Compare(v.Identities[b].weight(), v.Identities[a].weight())
	})
	for _, i := range unassigned {
		best := Unassigned
		mostRoom := 0.0
		for s := range v.Schedules {
			v.whileAssigned(i, s, func() {
				if room := v.room(s); best == Unassigned || room > mostRoom+tolerance {
					best = s
					mostRoom = room
				}
			})
		}
		v.assign(i, best)
	}
}

// tolerance is the difference in seconds below which two times are equal. The proofs of test networks take less
// than a microsecond.
const tolerance = 1e-9

// move is a change of an identity's schedule, with its consequences in seconds.
type move struct {
	identity, to int
	// late is by how much the old gap still does not fit; room is what the new one has left.
	late, room float64
}

// policy says when identities leave a gap, and what that may cost.
type policy struct {
	// deviations are added to the expected time of a gap, to decide whether it fits.
	deviations   float64
	mayCostEpoch bool
}

// moveOneOut moves one identity out of a gap that does not fit, and reports whether it could. It takes the identity
// that relieves the gap most, or the smallest one that is enough.
func (v *divider) moveOneOut(p policy) bool {
	var moves []move
	tried := make(map[Identity]bool) // equal identities have equal moves
	for i, id := range v.Identities {
		movable := !id.Fixed && id.Schedule != Unassigned
		if movable && !tried[id] {
			tried[id] = true
			moves = append(moves, v.helpfulMoves(i, p)...)
		}
	}
	if len(moves) == 0 {
		return false
	}
	best := slices.MinFunc(moves, func(a, b move) int {
		return cmp.Or(cmp.Compare(a.late, b.late), cmp.Compare(b.room, a.room))
	})
	v.assign(best.identity, best.to)
	return true
}

// helpfulMoves returns the moves of an identity that relieve its gap, to schedules that have room for it. There are
// none if its gap fits.
func (v *divider) helpfulMoves(identity int, p policy) (moves []move) {
	from := v.Identities[identity].Schedule
	marginBefore := v.margin(from, p.deviations)
	if marginBefore >= 0 {
		return nil
	}
	for to := range v.Schedules {
		if !p.mayCostEpoch && v.Schedules[from].CostsEpoch(v.Schedules[to]) {
			continue
		}
		v.whileAssigned(identity, to, func() {
			marginAfter := v.margin(from, p.deviations)
			room := v.room(to)
			if marginAfter > marginBefore+tolerance && room >= 0 {
				moves = append(moves, move{identity: identity, to: to, late: max(-marginAfter, 0), room: room})
			}
		})
	}
	return moves
}

// margin returns the seconds that are left at the end of a schedule's gap.
func (v *divider) margin(s int, deviations float64) float64 { return v.leastSlack(s, s, deviations) }

// room returns the seconds of reading that a schedule can take without making any gap too short.
func (v *divider) room(s int) float64 {
	room := Never.Seconds()
	for last := range v.Schedules {
		room = min(room, v.leastSlack(s, last, safeDeviations))
	}
	return room
}

// leastSlack returns the least spare time in any period which contains the gap of s and ends with the gap of last.
// The disk reads for the gap that ends first, so the gaps within a period are all that it must have done by then.
func (v *divider) leastSlack(s, last int, deviations float64) float64 {
	least := Never.Seconds()
	for first := range v.Schedules {
		period := v.span(first, last)
		if v.span(first, s) > period { // the period does not contain the gap of s
			continue
		}
		var reading load
		for k, l := range v.loads {
			if v.span(first, k) <= period {
				reading.mean += l.mean
				reading.variance += l.variance
			}
		}
		available := period - v.Schedules[last].reserve()
		least = min(least, available.Seconds()-reading.plusDeviations(deviations))
	}
	return least
}

// span returns the time from the start of the gap of first to the end of the next gap of s.
func (v *divider) span(first, s int) time.Duration {
	gapStart := func(i int) time.Duration { return v.Schedules[i].Phase - v.Schedules[i].Gap }
	epoch := max(v.Epoch, 1)
	untilStart := (gapStart(s) - gapStart(first)) % epoch
	if untilStart < 0 {
		untilStart += epoch
	}
	return untilStart + v.Schedules[s].Gap
}
