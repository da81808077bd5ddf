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

// Identity is one of a Division.
type Identity struct {
	Units uint32
	// Schedule is the index of its present schedule. Any other number counts as Unassigned.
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
// Identities retain their schedule while its gap fits, and a new one gets the schedule with the most time left. From a
// gap that does not fit, as few identities as possible move, and only to a gap that has room for them. Moves that
// cost no epoch are made first. The others are made only if the gap would otherwise be missed about one time in six,
// or more often. Dividing the result again changes nothing. Without schedules, all identities are Unassigned.
func (m *Model) Divide(d Division) Assignment {
	d.Identities = slices.Clone(d.Identities)
	d.Rate = cmp.Or(d.Rate, AssumedReadRate)
	v := &divider{
		Division: d, model: m, proof: m.Proof(cmp.Or(d.Nonces, AssumedNonces)), loads: make([]load, len(d.Schedules)),
	}
	v.place()
	for moved := true; moved; {
		moved = v.relieve(safeDeviations, false) || v.relieve(1, true)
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

// assign moves an identity.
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

// try calls f while an identity has another schedule.
func (v *divider) try(i, to int, f func()) {
	from := v.Identities[i].Schedule
	loads := slices.Clone(v.loads)
	v.assign(i, to)
	f()
	v.Identities[i].Schedule = from
	v.loads = loads
}

// place counts the identities that have a schedule, and assigns the others, the largest first.
func (v *divider) place() {
	var unassigned []int
	for i, id := range v.Identities {
		v.Identities[i].Schedule = Unassigned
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
		most := 0.0
		for s := range v.Schedules {
			v.try(i, s, func() {
				if margin := v.room(s); best == Unassigned || margin > most+tolerance {
					best = s
					most = margin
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

// relieve moves one identity out of a gap that does not fit with a number of deviations, and reports whether it
// could. It takes the identity that relieves the gap most, or the smallest one that is enough.
func (v *divider) relieve(deviations float64, costly bool) bool {
	var moves []move
	tried := make(map[Identity]bool)
	for i, id := range v.Identities {
		if id.Fixed || id.Schedule == Unassigned || tried[id] {
			continue
		}
		tried[id] = true
		before := v.margin(id.Schedule, deviations)
		for to := range v.Schedules {
			if before >= 0 || !costly && v.Schedules[id.Schedule].CostsEpoch(v.Schedules[to]) {
				continue
			}
			v.try(i, to, func() {
				if after, room := v.margin(id.Schedule, deviations), v.room(to); after > before+tolerance && room >= 0 {
					moves = append(moves, move{identity: i, to: to, late: max(-after, 0), room: room})
				}
			})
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

// margin returns the seconds that are left at the end of a schedule's gap.
func (v *divider) margin(s int, deviations float64) float64 { return v.least(s, s, deviations) }

// room returns the seconds of reading that a schedule can take without making any gap too short.
func (v *divider) room(s int) float64 {
	room := Never.Seconds()
	for last := range v.Schedules {
		room = min(room, v.least(s, last, safeDeviations))
	}
	return room
}

// least returns the least time that is left in any period which contains the gap of s and ends with the gap of last.
// The disk reads for the gap that ends first, so the gaps within a period are all that it must have done by then.
func (v *divider) least(s, last int, deviations float64) float64 {
	least := Never.Seconds()
	for first := range v.Schedules {
		length := v.end(first, last)
		if v.end(first, s) > length {
			continue
		}
		var sum load
		for k, l := range v.loads {
			if v.end(first, k) <= length {
				sum.mean = sum.mean + l.mean
				sum.variance = sum.variance + l.variance
			}
		}
		least = min(least, (length-v.Schedules[last].reserve()).Seconds()-sum.at(deviations))
	}
	return least
}

// end returns the time from the start of the gap of first to the end of the next gap of s.
func (v *divider) end(first, s int) time.Duration {
	a := v.Schedules[first]
	b := v.Schedules[s]
	epoch := max(v.Epoch, 1)
	return ((b.Phase-b.Gap-a.Phase+a.Gap)%epoch+epoch)%epoch + b.Gap
}
