package outlook

import (
	"cmp"
	"slices"
	"sort"

	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/farm/schedule"
)

// Advice has changes of which each one alone makes a gap fit. Zero values are changes that do not.
type Advice struct {
	// Nonces is the number that the storage worker would choose if its settings did not fix another one.
	Nonces uint32
	// Cores is how many more cores of its kind the storage worker needs. With Remote, k2pow workers may have them.
	Cores  int
	Remote bool
	// Move is the least number of identities that must leave the gap, if the largest ones do. To is a schedule that has
	// room for them; a change to it may cost them an epoch.
	Move       int
	To         string
	CostsEpoch bool
}

// moreCores are the additions that are tried, in eighths of the current cores. Many more would still gain a little,
// by more nonces, but a further schedule is cheaper.
var moreCores = []int{1, 2, 4, 8, 16, 32}

// adviser tries changes for a gap. The devices of a server share each estimate.
type adviser struct {
	*gap
	proofs []proof
	// current is the estimate without a change.
	current estimate
	tried   map[change]estimate
}

// change is what an estimate assumes. Moves apply to all devices that do not fit, because these share the cores.
type change struct {
	chooseNonces       bool
	cores, remoteCores int
	move               int
	// to is the name of the schedule that gets the moved identities; empty if they leave the disk. With atTarget, the
	// estimate is for the gap of that schedule instead of the current one.
	to       string
	atTarget bool
}

func newAdviser(g *gap, proofs []proof, current estimate) *adviser {
	return &adviser{gap: g, proofs: proofs, current: current, tried: make(map[change]estimate)}
}

// advise returns the changes that would each make the gap of a device fit: other nonces, more cores, or a move of
// identities, if possible to a schedule that costs them no epoch.
func (a *adviser) advise(device int) (advice Advice) {
	fits := func(c change) bool { return a.estimateWith(c).margins[device] >= 0 }
	if cpuIsMeasured := a.cpu.Cores > 0; cpuIsMeasured {
		advice = a.adviseCPU(fits)
	}
	// If no smaller number is enough, all identities must move.
	advice.Move = 1 + sort.Search(len(a.own[device])-1, func(n int) bool { return fits(change{move: n + 1}) })
	for _, target := range a.Schedules.Usable() {
		if target.Name == a.Schedule.Name {
			continue
		}
		costsEpoch := timing(a.Schedule).CostsEpoch(timing(target))
		isBetter := advice.To == "" || (advice.CostsEpoch && !costsEpoch)
		// If the two gaps overlap, the moved identities may still delay the others.
		remaining := change{move: advice.Move, to: target.Name}
		moved := change{move: advice.Move, to: target.Name, atTarget: true}
		if isBetter && fits(moved) && fits(remaining) {
			advice.To = target.Name
			advice.CostsEpoch = costsEpoch
		}
	}
	return advice
}

// adviseCPU tries to let the storage worker choose its nonces, and looks for the fewest additional cores that suffice.
func (a *adviser) adviseCPU(fits func(change) bool) (advice Advice) {
	noncesAreFixed := a.nonces > 0
	if unfixed := (change{chooseNonces: true}); noncesAreFixed && fits(unfixed) {
		advice.Nonces = a.estimateWith(unfixed).nonces
	}
	for _, eighths := range moreCores {
		cores := (a.cpu.Cores*eighths + 7) / 8 // rounded up
		if fits(change{cores: cores}) {
			advice.Cores = cores
			advice.Remote = fits(change{remoteCores: cores})
			break
		}
	}
	return advice
}

// estimateWith returns the estimate for the gap after a change, and caches it.
func (a *adviser) estimateWith(c change) estimate {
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
		nonces = 0 // the storage worker chooses
	case c.move > 0:
		g = a.gapAfterMove(c)
	}
	a.tried[c] = g.estimate(cpu, nonces)
	return a.tried[c]
}

// takeLargest splits all proofs into the count largest ones in this gap of each late device, and the rest.
func (a *adviser) takeLargest(count int) (taken, rest []proof) {
	// The advice names only a number, so it must also hold for the fastest of equally large identities.
	largestFirst := func(a, b proof) int {
		return cmp.Or(cmp.Compare(b.Units, a.Units), cmp.Compare(a.Read, b.Read), cmp.Compare(a.slowness, b.slowness))
	}
	rest = slices.DeleteFunc(slices.Clone(a.proofs), func(p proof) bool { return p.belongsTo(&a.Window) })
	for device, own := range a.own {
		if a.current.margins[device] >= 0 {
			rest = append(rest, own...)
			continue
		}
		sorted := slices.SortedStableFunc(slices.Values(own), largestFirst)
		leaving := min(count, len(sorted))
		taken = append(taken, sorted[:leaving]...)
		rest = append(rest, sorted[leaving:]...)
	}
	return taken, rest
}

// gapAfterMove takes identities of each late device out of this gap, and adds them to the next gap of the target
// schedule, if there is one. It returns either of these gaps.
func (a *adviser) gapAfterMove(c change) *gap {
	moved, rest := a.takeLargest(c.move)
	if c.to == "" {
		return a.newGap(a.inGapOrder(rest), a.Window)
	}
	state := &schedule.State{Option: c.to}
	publish := moved[0].publish
	window := a.Schedules.Window(a.Network, state, publish)
	if !window.Opens.After(a.now) { // a gap that has begun does not show its room
		window = a.Schedules.Window(a.Network, state, publish+1)
	}
	for _, p := range moved {
		// In its new gap the proof starts from the beginning, so it keeps only its size and its slowness.
		p.Identity = &Identity{Units: p.Units, slowness: p.slowness}
		rest = append(rest, a.placeInWindow(p, window))
	}
	if !c.atTarget {
		window = a.Window
	}
	return a.newGap(a.inGapOrder(rest), window)
}
