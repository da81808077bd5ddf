package outlook

import (
	"cmp"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// proof is the next PoST proof of an identity.
type proof struct {
	*Identity
	schedule.Window
	device  int
	publish wire.EpochID
	// start is the earliest time at which the rest of it can begin.
	start time.Time
}

// belongsTo reports whether the proof belongs to the gap of a window. The windows of a gap may open at different times.
func (p *proof) belongsTo(w *schedule.Window) bool {
	return p.Schedule.Name == w.Schedule.Name && p.Closes.Equal(w.Closes)
}

func (s *server) nextProof(id *Identity, device int) proof {
	p := proof{Identity: id, device: device, publish: id.Pending}
	next := s.Schedules.Next(&id.State).Calendar(s.Network)
	if p.publish == 0 || !s.now.Before(next.PublishEnds(p.publish)) {
		p.publish = id.State.Plan(next, s.now, id.Proved).Publish
	}
	return s.placeInWindow(p, s.Schedules.Window(s.Network, &id.State, p.publish))
}

func (s *server) placeInWindow(p proof, w schedule.Window) proof {
	p.Window = w
	p.start = later(w.Opens, s.now)
	return p
}

// NextWindow returns the first window that has not closed, and in which an identity still has to prove.
func (n *Node) NextWindow(id *Identity, now time.Time) schedule.Window {
	p := (&server{Node: n, now: now}).nextProof(id, 0)
	if isOverdue := !p.Closes.After(now); isOverdue {
		return n.Schedules.Window(n.Network, &id.State, p.publish+1)
	}
	return p.Window
}

// nextProofs returns the next proof of each identity, and their windows with the earliest end first.
func (s *server) nextProofs() (proofs []proof, windows []schedule.Window) {
	for n, d := range s.devices {
		for i := range d.identities {
			p := s.nextProof(&d.identities[i], n)
			proofs = append(proofs, p)
			if !slices.ContainsFunc(windows, func(w schedule.Window) bool { return p.belongsTo(&w) }) {
				windows = append(windows, p.Window)
			}
		}
	}
	slices.SortStableFunc(windows, func(a, b schedule.Window) int { return a.Closes.Compare(b.Closes) })
	return proofs, windows
}

// forecast estimates each gap in which the server has proofs. Each measured device gets the next gap of each schedule
// in which it proves.
func (s *server) forecast() {
	proofs, windows := s.nextProofs()
	ordered := s.inGapOrder(proofs)
	for _, w := range windows {
		g := s.newGap(ordered, w)
		result := g.estimate(s.cpu, s.nonces)
		a := newAdviser(g, proofs, result)
		for n, d := range s.devices {
			listed := slices.ContainsFunc(d.Gaps, func(g Gap) bool { return g.Schedule == w.Schedule.Name })
			isNextGap := len(g.own[n]) > 0 && !listed
			if d.measured && isNextGap {
				d.Gaps = append(d.Gaps, g.describe(n, result, a))
				// The last gap decides, because the nonces of a running gap suit only its remaining proofs.
				d.YearlyReads = s.model.YearlyReads(d.units(), result.nonces, s.epoch())
			}
		}
	}
}

func (d *device) units() (sum uint64) {
	for i := range d.identities {
		sum += uint64(d.identities[i].Units)
	}
	return sum
}

// withEpochBefore returns a copy of the proofs. For an ordinary epoch it adds those of the epoch before, because the
// last gap of one epoch can overlap the first gap of the next.
func (s *server) withEpochBefore(proofs []proof) []proof {
	all := slices.Clone(proofs)
	if !s.repeats {
		return all
	}
	for _, p := range proofs {
		earlier := p.Window
		earlier.Opens = earlier.Opens.Add(-s.epoch())
		earlier.Closes = earlier.Closes.Add(-s.epoch())
		all = append(all, s.placeInWindow(p, earlier))
	}
	return all
}

// gap is the work of a server until a window closes.
type gap struct {
	*server
	schedule.Window
	// own has the proofs of the gap by device, in the order of the queue.
	own [][]proof
	// rivals are these proofs, and all others that may be made before them.
	rivals []proof
	// starts are the distinct times at which rivals can begin, up to the start of the gap's last proof.
	starts []time.Time
}

// inGapOrder returns the proofs as newGap needs them, with the latest deadline first.
func (s *server) inGapOrder(proofs []proof) []proof {
	all := s.withEpochBefore(proofs)
	sorted := make([]*proof, len(all)) // a stable sort of the large values would take most of a forecast's time
	for i := range all {
		sorted[i] = &all[i]
	}
	slices.SortStableFunc(sorted, func(a, b *proof) int {
		return cmp.Or(b.Closes.Compare(a.Closes), cmp.Compare(b.Read, a.Read), cmp.Compare(a.Task, b.Task))
	})
	return slicesx.Map(sorted, func(p **proof) proof { return **p })
}

// newGap collects the proofs of a window, and the proofs that can delay them. proofs is a result of inGapOrder.
func (s *server) newGap(proofs []proof, window schedule.Window) *gap {
	g := &gap{server: s, Window: window, own: make([][]proof, len(s.devices)), rivals: s.rivalsOf(proofs, &window)}
	lastStart := s.now
	for _, p := range proofs {
		if p.belongsTo(&window) {
			g.own[p.device] = append(g.own[p.device], p)
			lastStart = later(lastStart, p.start)
		}
	}
	for _, p := range g.rivals {
		if !p.start.After(lastStart) && !slices.ContainsFunc(g.starts, p.start.Equal) {
			g.starts = append(g.starts, p.start)
		}
	}
	return g
}

// rivalsOf returns the proofs that a storage worker may make before it is done with a window. It makes the proof with
// the earliest deadline first, and overdue proofs last. proofs must have the latest deadline first.
func (s *server) rivalsOf(proofs []proof, window *schedule.Window) (rivals []proof) {
	if overdue := !window.Closes.After(s.now); overdue {
		// Every proof that can begin now goes first.
		return slices.DeleteFunc(slices.Clone(proofs), func(p proof) bool { return !p.start.Equal(s.now) })
	}
	// Going back in time, each rival extends the busy period, so that earlier proofs can reach into it.
	busyFrom := window.Closes
	for _, p := range proofs {
		closesWhileBusy := p.Closes.After(busyFrom) && p.Closes.Before(window.Closes)
		if closesWhileBusy || p.Closes.Equal(window.Closes) {
			rivals = append(rivals, p)
			if p.start.Before(busyFrom) {
				busyFrom = p.start
			}
		}
	}
	return rivals
}

// load returns the input of a forecast for the rivals that start at a time or later. With countProgress, it allows for
// what they have read already.
func (g *gap) load(cpu forecast.CPU, from time.Time, countProgress bool) forecast.Server {
	load := forecast.Server{CPU: cpu, Disks: make([]forecast.Disk, len(g.devices))}
	for n, d := range g.devices {
		load.Disks[n].Rate = d.Rate
	}
	for _, p := range g.rivals {
		switch d := &load.Disks[p.device]; {
		case p.start.Before(from): // it is left out
		case countProgress && p.Read > 0: // package forecast expects the proofs that have begun at the front
			d.Slowness = slices.Insert(d.Slowness, len(d.Read), p.slowness)
			d.Units = slices.Insert(d.Units, len(d.Read), p.Units)
			d.Read = append(d.Read, p.Read)
		default:
			d.Units = append(d.Units, p.Units)
			d.Slowness = append(d.Slowness, p.slowness)
		}
	}
	return load
}

// estimate is the result for a gap, by device.
type estimate struct {
	nonces   uint32
	expected []time.Time
	margins  []time.Duration
}

// estimate returns when each device is expected to be done, and its margin. Rivals can begin at different times. For
// each such time, all proofs that begin then or later must be done by the end of the gap. The worst result counts.
func (g *gap) estimate(cpu forecast.CPU, fixedNonces uint32) estimate {
	const ignoreProgress, countProgress = false, true
	e := estimate{
		nonces:   g.chooseNonces(g.load(cpu, g.now, ignoreProgress), fixedNonces),
		expected: make([]time.Time, len(g.devices)),
		margins:  slices.Repeat([]time.Duration{forecast.Never}, len(g.devices)),
	}
	end := g.Closes.Add(-timing(g.Schedule).Overhead())
	for _, start := range g.starts {
		load := g.load(cpu, start, countProgress)
		for n, t := range g.model.Forecast(load, e.nonces).Disks {
			if len(load.Disks[n].Units) > 0 && len(g.own[n]) > 0 {
				e.expected[n] = later(e.expected[n], start.Add(t.Expected))
				e.margins[n] = min(e.margins[n], end.Sub(start.Add(t.Safe)))
			}
		}
	}
	return e
}

// describe returns the gap of a device. Its proofs end one after another, in proportion to what they have to read.
func (g *gap) describe(device int, e estimate, a *adviser) Gap {
	own := g.own[device]
	out := Gap{
		Schedule: g.Schedule.Name, Opens: own[0].Opens, Closes: g.Closes, Proofs: len(own), Nonces: e.nonces,
		Expected: e.expected[device], Ends: make(map[int64]time.Time), Margin: e.margins[device],
	}
	workLeft := func(p *proof) float64 { return max(g.model.Bytes(p.Units)-p.Read, 1) * p.slowness }
	var totalWork, done float64
	for i := range own {
		totalWork += workLeft(&own[i])
		if own[i].Opens.Before(out.Opens) {
			out.Opens = own[i].Opens
		}
	}
	start := later(out.Opens, g.now)
	for i := range own {
		done += workLeft(&own[i])
		end := start.Add(time.Duration(done / totalWork * float64(out.Expected.Sub(start))))
		if end.After(g.Closes) {
			out.Late++
		}
		if own[i].Task != 0 {
			out.Ends[own[i].Task] = end
		}
	}
	if out.Margin < 0 {
		out.Advice = a.advise(device)
	}
	return out
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
