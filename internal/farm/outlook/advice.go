package outlook

import (
	"cmp"
	"slices"
	"sort"

	"github.com/smeshery/smeshery/internal/domain/schedule"
	"github.com/smeshery/smeshery/internal/farm/forecast"
)

// Advice has changes of which each one alone makes a gap fit. Zero values are changes that do not.
type Advice struct {
	// Nonces is the number that the storage worker would choose if its settings did not fix another one.
	Nonces uint32
	// Cores are additional ones like those of the storage worker. With Remote they may be those of k2pow workers.
	Cores  int
	Remote bool
	// Move is the least number of identities that must leave the gap, if the largest ones do. To is a schedule that has
	// room for them; a change to it may cost them an epoch.
	Move       int
	To         string
	CostsEpoch bool
}

// moreCores are the additions that are tried, in eighths of the present cores. Many more would still gain a little,
// by more nonces, but a further schedule is cheaper.
var moreCores = []int{1, 2, 4, 8, 16, 32}

// adviser tries changes for a gap. The devices of a server share each estimate.
type adviser struct {
	*gap
	proofs []proof
	// present is the estimate without a change.
	present estimate
	tried   map[change]estimate
}

// change is what an estimate assumes. Moves apply to all devices that do not fit, because these share the cores.
type change struct {
	chooseNonces       bool
	cores, remoteCores int
	move               int
	// to is the name of the schedule whose gap is estimated after the move; empty for the present one.
	to string
}

func newAdviser(g *gap, proofs []proof, present estimate) *adviser {
	return &adviser{gap: g, proofs: proofs, present: present, tried: make(map[change]estimate)}
}

func (a *adviser) advise(device int) (out Advice) {
	fits := func(c change) bool { return a.try(c).margins[device] >= 0 }
	if known := a.cpu.Cores > 0; known {
		if c := (change{chooseNonces: true}); a.nonces > 0 && fits(c) {
			out.Nonces = a.try(c).nonces
		}
		for _, eighths := range moreCores {
			if cores := (a.cpu.Cores*eighths + 7) / 8; fits(change{cores: cores}) {
				out.Cores, out.Remote = cores, fits(change{remoteCores: cores})
				break
			}
		}
	}
	out.Move = 1 + sort.Search(len(a.own[device])-1, func(n int) bool { return fits(change{move: n + 1}) })
	for _, to := range a.Schedules.Usable() {
		costs := timing(a.Schedule).CostsEpoch(timing(to))
		better := out.To == "" || out.CostsEpoch && !costs
		if better && to.Name != a.Schedule.Name && fits(change{move: out.Move, to: to.Name}) {
			out.To = to.Name
			out.CostsEpoch = costs
		}
	}
	return out
}

func (a *adviser) try(c change) estimate {
	e, ok := a.tried[c]
	if ok {
		return e
	}
	g := a.gap
	cpu := a.cpu
	nonces := a.nonces
	cpu.Cores += c.cores
	cpu.RemoteHashRate += float64(c.remoteCores) * cmp.Or(cpu.HashRate, forecast.AssumedHashRate)
	switch {
	case c.chooseNonces:
		nonces = 0
	case c.move > 0:
		g = a.moved(c.move, c.to)
	}
	a.tried[c] = g.estimate(cpu, nonces)
	return a.tried[c]
}

// moved returns the gap without some identities of each late device, or else the gap of the schedule that gets them.
func (a *adviser) moved(count int, name string) *gap {
	rest := slices.DeleteFunc(slices.Clone(a.proofs), func(p proof) bool { return p.in(&a.Window) })
	var moved []proof
	for device, own := range a.own {
		leave := 0
		if a.present.margins[device] < 0 {
			own, leave = slices.Clone(own), min(count, len(own))
			slices.SortStableFunc(own, func(a, b proof) int {
				// The advice names only a number, so it must also hold for the fastest of equally large ones.
				return cmp.Or(cmp.Compare(b.Units, a.Units), cmp.Compare(a.Read, b.Read),
					cmp.Compare(a.slowness, b.slowness))
			})
		}
		moved = append(moved, own[:leave]...)
		rest = append(rest, own[leave:]...)
	}
	if name == "" {
		return a.newGap(rest, a.Window)
	}
	st := &schedule.State{Option: name}
	publish := moved[0].publish
	w := a.Schedules.Window(a.Network, st, publish)
	if !w.Opens.After(a.now) { // a gap that has begun does not show its room
		w = a.Schedules.Window(a.Network, st, publish+1)
	}
	for _, p := range moved {
		p.Identity = &Identity{Units: p.Units, slowness: p.slowness}
		rest = append(rest, a.within(p, w))
	}
	return a.newGap(rest, w)
}
