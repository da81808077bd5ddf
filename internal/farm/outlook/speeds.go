package outlook

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/pkg/wire"
)

// trustedRehearsals is the number of rehearsals whose best one counts. A single slow one may have met a backup or a
// scrub.
const trustedRehearsals = 2

const (
	// recentProofs is the number of proofs that show the current speed of a disk.
	recentProofs = 8
	// minSlowness belongs to the outermost track. One very slow proof must not make all others seem faster than that.
	minSlowness = 0.7
	// innerSlowness belongs to the innermost track.
	innerSlowness = 2 * minSlowness
)

// RehearsalInterval returns the time between two rehearsals of a disk. Each wakes an idle drive, so it is shorter than
// 12 hours only in test networks.
func RehearsalInterval(epoch time.Duration) time.Duration {
	if epoch >= 24*time.Hour {
		return 12 * time.Hour
	}
	return max(epoch/28, 30*time.Second)
}

// server is a storage worker.
type server struct {
	*Node
	model *forecast.Model
	now   time.Time
	// cpu has no cores and no limits until it is measured. nonces is the number that its settings fix, or 0.
	cpu     forecast.CPU
	nonces  uint32
	devices []*device
	// repeats is set in the forecast of an ordinary epoch, whose proofs were also made in the epoch before.
	repeats bool
}

type device struct {
	Device
	// disks are indices of the input.
	disks      []int
	identities []Identity
	// costs are by disk.
	costs []measurements
	// baselineRate ignores proofs if there are rehearsals. It and Rate are only assumed unless measured is set.
	baselineRate float64
}

// servers groups disks by storage worker and physical device, and derives their speeds.
func (n *Node) servers(disks []Disk) (all []*server) {
	type key struct {
		worker, device string
		disk           int
	}
	model := forecast.New(n.Network.Post)
	servers := make(map[string]*server)
	devices := make(map[key]*device)
	for i := range disks {
		disk := &disks[i]
		s := servers[disk.Worker]
		k := key{worker: disk.Worker, device: disk.Device}
		if s == nil {
			s = &server{Node: n, model: model}
			servers[disk.Worker] = s
			all = append(all, s)
		}
		if disk.Device == "" {
			k.disk = i // a disk on an unknown device counts as a device of its own
		}
		d := devices[k]
		if d == nil {
			d = &device{Device: Device{Name: disk.Name}}
			devices[k] = d
			s.devices = append(s.devices, d)
		}
		d.add(i, disk)
	}
	for _, s := range all {
		s.measure()
	}
	return all
}

// add adds a disk's identities and measurements to its device. index is the disk's place in the input.
func (d *device) add(index int, disk *Disk) {
	slowness := disk.Slowness()
	costs := slices.Clone(disk.Costs)
	for _, id := range disk.Identities {
		id.slowness = cmp.Or(slowness[id.Node], 1)
		d.identities = append(d.identities, id)
	}
	for i, node := range disk.Provers {
		if c := &costs[i]; !c.IsRehearsal() { // a proof at the slow end does not show that the disk has become slow
			c.ReadRate = uint64(float64(c.ReadRate) * cmp.Or(slowness[node], 1))
		}
	}
	d.disks = append(d.disks, index)
	d.costs = append(d.costs, measurementsOf(costs))
}

// Slowness returns the slowness of each identity whose proofs show it. The fastest of its recent proofs counts.
// Slowness is relative, so a disk that becomes slow as a whole changes the rates of all its identities.
func (d *Disk) Slowness() map[wire.NodeID]float64 {
	bestRates := make(map[wire.NodeID]float64)
	proofs := make(map[wire.NodeID]int)
	for i, node := range d.Provers {
		cost := &d.Costs[i]
		readLongEnough := float64(cost.Bytes) >= float64(cost.ReadRate)*forecast.MinReading.Seconds()
		if !cost.IsRehearsal() && readLongEnough {
			bestRates[node] = max(bestRates[node], float64(cost.ReadRate))
			proofs[node]++
		}
	}
	mean := d.meanRate(bestRates, proofs)
	slowness := make(map[wire.NodeID]float64)
	for _, id := range d.Identities {
		rate := bestRates[id.Node]
		if rate == 0 || mean == 0 {
			continue
		}
		least := minSlowness
		if proofs[id.Node] == 1 {
			least = 1 // one proof does not show that it is faster than the others, which may have met a scrub
		}
		// Rounding to a percent makes many identities equal, and a division tries equal identities only once.
		slowness[id.Node] = max(math.Round(100*mean/rate)/100, least)
	}
	return slowness
}

// meanRate estimates the mean read rate of all identities; 0 without proofs. It starts from the identities with proofs,
// and moves towards the rehearsed rate as far as the unknown tracks of the other identities can explain. Any further
// difference is a change of the whole disk.
func (d *Disk) meanRate(rates map[wire.NodeID]float64, proofs map[wire.NodeID]int) float64 {
	var allUnits, provedUnits, seconds, fastest float64
	for _, id := range d.Identities {
		allUnits += float64(id.Units)
		fastest = max(fastest, rates[id.Node])
	}
	for _, id := range d.Identities {
		if rate := rates[id.Node]; rate > 0 {
			if proofs[id.Node] == 1 { // a single proof may have been disturbed, so it counts at least as an inner track
				rate = max(rate, fastest*minSlowness/innerSlowness)
			}
			provedUnits += float64(id.Units)
			seconds += float64(id.Units) / rate
		}
	}
	if provedUnits == 0 {
		return 0
	}
	mean := provedUnits / seconds
	unprovedShare := 1 - provedUnits/allUnits
	rehearsed := cmp.Or(measurementsOf(d.Costs).rehearsedRate(), mean)
	// The bounds are for the cases that the identities without proofs are all slow, or all fast.
	lowest := mean * (1 + unprovedShare*(minSlowness-1))
	highest := mean * (1 + unprovedShare*(innerSlowness-1))
	return min(max(rehearsed, lowest), highest)
}

// measurements are the costs of a disk that count.
type measurements struct {
	rehearsals []contract.ProofCost
	// proofs are those since the last rehearsal.
	proofs []contract.ProofCost
	// remote is the rate of k2pow workers. They run only in gaps, so an older proof counts, too.
	remote uint64
}

// measurementsOf picks the newest rehearsals, and the proofs since then, from costs that have the newest first.
func measurementsOf(costs []contract.ProofCost) (m measurements) {
	for _, c := range costs {
		switch {
		case c.IsRehearsal() && len(m.rehearsals) < trustedRehearsals:
			m.rehearsals = append(m.rehearsals, c)
		case len(m.rehearsals) == 0 && len(m.proofs) < recentProofs:
			m.proofs = append(m.proofs, c)
		}
	}
	if i := slices.IndexFunc(costs, func(c contract.ProofCost) bool { return !c.IsRehearsal() }); i >= 0 {
		m.remote = costs[i].RemoteHashRate
	}
	return m
}

// rehearsedRate returns the rate of the best rehearsal; 0 if there is none.
func (m measurements) rehearsedRate() (best float64) {
	for _, c := range m.rehearsals {
		best = max(best, float64(c.ReadRate))
	}
	return best
}

// measure sets the speeds of the devices and of the cores. The cores get the best rates of the rehearsals, or of the
// proofs if there is no rehearsal. Cores without any measured hash rate are assumed not to limit the disks.
func (s *server) measure() {
	var all []measurements
	for _, d := range s.devices {
		d.measure(s.epoch())
		if len(d.identities) > 0 { // otherwise it is not rehearsed any more, so its figures of the cores are old
			all = append(all, d.costs...)
		}
	}
	rehearsed := slices.ContainsFunc(all, func(m measurements) bool { return len(m.rehearsals) > 0 })
	for _, m := range all {
		costs := m.rehearsals
		if !rehearsed {
			costs = m.proofs
		} else if len(costs) > 0 {
			s.nonces = costs[0].Nonces // the newest rehearsal states the worker's setting
		}
		for _, c := range costs {
			s.cpu.Cores = max(s.cpu.Cores, int(costs[0].Cores)) // only a disk's newest count of cores is current
			s.cpu.HashRate = max(s.cpu.HashRate, float64(c.HashRate))
			s.cpu.ScanRate = max(s.cpu.ScanRate, float64(c.ScanRate))
		}
		s.cpu.RemoteHashRate = max(s.cpu.RemoteHashRate, float64(m.remote))
	}
	for _, d := range s.devices {
		d.CPU = s.cpu
	}
	if s.cpu.HashRate+s.cpu.RemoteHashRate == 0 { // also before the first proof with a k2pow server
		s.cpu = forecast.CPU{HashRate: math.MaxInt64, ScanRate: math.MaxInt64}
		s.nonces = cmp.Or(s.nonces, forecast.AssumedNonces)
	}
}

// measure sets the two read rates of a device. baselineRate is the rehearsed rate of its slowest disk. Rate is all
// bytes divided by all seconds of recent proofs, of running proofs, and of one hour (on mainnet) at the baseline rate.
// So a gap soon shows that a disk has become slow, but one slow proof does not decide.
func (d *device) measure(epoch time.Duration) {
	var bytes, seconds float64
	for _, m := range d.costs {
		if diskRate := m.rehearsedRate(); diskRate > 0 {
			d.baselineRate = min(cmp.Or(d.baselineRate, diskRate), diskRate)
		}
		for _, c := range m.proofs {
			bytes += float64(c.Bytes)
			seconds += float64(c.Bytes) / float64(max(c.ReadRate, 1))
		}
	}
	for _, id := range d.identities {
		if id.Speed > 0 {
			bytes += id.Read
			// The running proof has taken Read / Speed seconds. Dividing by its slowness gives the time on an average
			// track.
			seconds += id.Read / id.Speed / id.slowness
		}
	}
	if d.baselineRate > 0 {
		const hoursInMainnetEpoch = 14 * 24
		baselineSeconds := epoch.Seconds() / hoursInMainnetEpoch
		bytes += d.baselineRate * baselineSeconds
		seconds += baselineSeconds
	}
	d.Rate = forecast.AssumedReadRate
	d.measured = seconds > 0
	if d.measured {
		d.Rate = bytes / seconds
	}
	d.baselineRate = cmp.Or(d.baselineRate, d.Rate)
}

// chooseNonces returns a fixed number of nonces, or for 0 the one that the storage worker would choose.
func (s *server) chooseNonces(load forecast.Server, fixed uint32) uint32 {
	if fixed > 0 {
		return fixed
	}
	return s.model.Best(load).Proof.Nonces
}
