package outlook

import (
	"fmt"
	"sort"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/network"
)

// The hardware that plans assume.
const (
	// AssumedDisks and AssumedCores describe a storage server.
	AssumedDisks = 12
	AssumedCores = 32
	// AssumedGPULabels is the bytes that an RTX 3080 computes in a second, with mainnet's scrypt parameters.
	AssumedGPULabels = 3.2e6
	// assumedIdentity is the bytes of an identity.
	assumedIdentity = 1 << 40
)

// A network's timing has these reserves, because it cannot change later.
const (
	// plannedLoad is the share of a disk's speed, and of its workload rating, that the timing counts on.
	plannedLoad = 0.9
	// plannedOutage is the time of a gap for which a server may be down.
	plannedOutage = time.Hour
)

// ProvingCores returns how many cores of a server its storage worker uses.
func ProvingCores(all int) int { return max(1, all*3/4) }

// AssumedServer returns one storage server whose hard disks have a size, and are full of identities of about 1 TiB.
// It fails if the disk is too small for one identity, or would have too many.
func AssumedServer(rules *network.PostParams, diskSize uint64) (*Hardware, error) {
	unit := forecast.New(*rules).Bytes(1)
	least := uint64(max(rules.MinNumUnits, 1))
	most := max(uint64(rules.MaxNumUnits), least)
	if unit == 0 || unit*float64(least) > float64(diskSize) {
		return nil, fmt.Errorf("%s is too small: the smallest identity needs %s", humanize.Bytes(diskSize),
			humanize.SIWithDigits(unit*float64(least), 1, "B"))
	}
	units := diskSize / uint64(unit)
	preferred := min(max(assumedIdentity/uint64(unit), least), most)
	identities := max(units/preferred, 1)
	if identities > MaxPlannedProofs/AssumedDisks {
		return nil, fmt.Errorf("%s is too large: it would have %d identities, and a plan allows %d",
			humanize.Bytes(diskSize), identities, MaxPlannedProofs/AssumedDisks)
	}
	return &Hardware{
		Servers: 1, Disks: AssumedDisks, Identities: int(identities), Units: uint32(min(units/identities, most)),
		DiskRate: forecast.AssumedReadRate, LabelRate: AssumedGPULabels,
		CPU: forecast.CPU{
			Cores: ProvingCores(AssumedCores), HashRate: forecast.AssumedHashRate, ScanRate: forecast.AssumedScanRate,
		},
	}, nil
}

// Timing has the lengths of an epoch and of its gap.
type Timing struct{ Epoch, Gap time.Duration }

// ShortestTiming returns the shortest gap, in whole hours, in which the hardware proves all its data on one schedule.
// The epoch is the shortest that keeps the disks within their workload rating. Both include the reserves.
func (h *Hardware) ShortestTiming(rules *network.PostParams) Timing {
	const hours = int(forecast.Year / time.Hour)
	yearly := &network.Params{Post: *rules, LayerDuration: time.Hour, LayersPerEpoch: uint32(hours)}
	yearly.Poet.PhaseShift = forecast.Year / 2
	slower := *h
	slower.DiskRate *= plannedLoad
	gapHours := 1 + sort.Search(hours/2, func(i int) bool {
		yearly.Poet.CycleGap = time.Duration(i+1) * time.Hour
		return slower.margin(yearly, schedule.Only(yearly).All) >= plannedOutage
	})
	yearly.Poet.CycleGap = time.Duration(gapHours) * time.Hour
	readsPerEpoch := PlanWith(yearly, h, schedule.Only(yearly).All).YearlyReads
	years := min(readsPerEpoch/(plannedLoad*forecast.RatedYearlyReads), 1)
	return Timing{Epoch: time.Duration(years * float64(forecast.Year)), Gap: yearly.Poet.CycleGap}
}
