package outlook

import (
	"cmp"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/domain/schedule"
	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/pkg/wire"
)

// proof is the next one of an identity.
type proof struct {
	*Identity
	schedule.Window
	device  int
	publish wire.EpochID
	// start is the earliest time at which the rest of it can begin.
	start time.Time
}

// in reports whether the proof belongs to the gap of a window. Those of a gap may open at different times.
func (p *proof) in(w *schedule.Window) bool {
	return p.Schedule.Name == w.Schedule.Name && p.Closes.Equal(w.Closes)
}

func (s *server) next(id *Identity, device int) proof {
	p := proof{Identity: id, device: device, publish: id.Pending}
	next := s.Schedules.Next(&id.State).Calendar(s.Network)
	if p.publish == 0 || !s.now.Before(next.PublishEnds(p.publish)) {
		p.publish = id.State.Plan(next, s.now, id.Proved).Publish
	}
	return s.within(p, s.Schedules.Window(s.Network, &id.State, p.publish))
}

func (s *server) within(p proof, w schedule.Window) proof {
	p.Window, p.start = w, later(w.Opens, s.now)
	return p
}

// forecast sets the gaps of the devices.
func (s *server) forecast() {
	var proofs []proof
	var windows []schedule.Window
	for n, d := range s.devices {
		for i := range d.identities {
			p := s.next(&d.identities[i], n)
			proofs = append(proofs, p)
			if !slices.ContainsFunc(windows, func(w schedule.Window) bool { return p.in(&w) }) {
				windows = append(windows, p.Window)
			}
		}
	}
	slices.SortStableFunc(windows, func(a, b schedule.Window) int { return a.Closes.Compare(b.Closes) })
	for _, w := range windows {
		g := s.newGap(proofs, w)
		result := g.estimate(s.cpu, s.nonces)
		a := newAdviser(g, proofs, result)
		for n, d := range s.devices {
			listed := slices.ContainsFunc(d.Gaps, func(g Gap) bool { return g.Schedule == w.Schedule.Name })
			if d.measured && len(g.own[n]) > 0 && !listed {
				d.Gaps = append(d.Gaps, g.describe(n, result, a))
			}
		}
	}
}

// gap is the work of a server until a window closes.
type gap struct {
	*server
	schedule.Window
	// own has the proofs of the gap by device, in the order of the queue.
	own [][]proof
	// rivals are those and all others that may be made before them. starts are their times that count.
	rivals []proof
	starts []time.Time
}

// newGap collects the proofs that delay those of a window. A storage worker makes the proof with the earliest deadline
// first, and those that have missed their deadline last.
func (s *server) newGap(proofs []proof, w schedule.Window) *gap {
	g := &gap{server: s, Window: w, own: make([][]proof, len(s.devices))}
	proofs = slices.Clone(proofs)
	slices.SortStableFunc(proofs, func(a, b proof) int {
		return cmp.Or(b.Closes.Compare(a.Closes), cmp.Compare(b.Read, a.Read), cmp.Compare(a.Task, b.Task))
	})
	from, last, overdue := w.Closes, s.now, !w.Closes.After(s.now)
	for _, p := range proofs {
		if p.in(&w) {
			g.own[p.device], last = append(g.own[p.device], p), later(last, p.start)
		}
		overlaps := p.Closes.Equal(w.Closes) || p.Closes.Before(w.Closes) && p.Closes.After(from)
		if overdue && p.start.Equal(s.now) || !overdue && overlaps {
			g.rivals = append(g.rivals, p)
			if p.start.Before(from) {
				from = p.start
			}
		}
	}
	for _, p := range g.rivals {
		if !p.start.After(last) && !slices.ContainsFunc(g.starts, p.start.Equal) {
			g.starts = append(g.starts, p.start)
		}
	}
	return g
}

// load returns the rivals that cannot begin before a time. With begun, it allows for what they have read.
func (g *gap) load(cpu forecast.CPU, from time.Time, begun bool) forecast.Server {
	load := forecast.Server{CPU: cpu, Disks: make([]forecast.Disk, len(g.devices))}
	for n, d := range g.devices {
		load.Disks[n].Rate = d.Rate
	}
	for _, p := range g.rivals {
		switch d := &load.Disks[p.device]; {
		case p.start.Before(from):
		case begun && p.Read > 0:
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

// estimate takes the worst of all periods that end with the gap: all proofs that begin in a period must fit into it.
func (g *gap) estimate(cpu forecast.CPU, fixedNonces uint32) estimate {
	e := estimate{
		nonces:   g.choose(g.load(cpu, g.now, false), fixedNonces),
		expected: make([]time.Time, len(g.devices)),
		margins:  slices.Repeat([]time.Duration{forecast.Never}, len(g.devices)),
	}
	end := g.Closes.Add(-timing(g.Schedule).Overhead())
	for _, start := range g.starts {
		load := g.load(cpu, start, true)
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
	left := func(p *proof) float64 { return max(g.model.Bytes(p.Units)-p.Read, 1) * p.slowness }
	var all, done float64
	for i := range own {
		all += left(&own[i])
		if own[i].Opens.Before(out.Opens) {
			out.Opens = own[i].Opens
		}
	}
	start := later(out.Opens, g.now)
	for i := range own {
		done += left(&own[i])
		end := start.Add(time.Duration(done / all * float64(out.Expected.Sub(start))))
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
