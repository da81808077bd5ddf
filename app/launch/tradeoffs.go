package launch

import (
	"fmt"
	"io"
	"math"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/rewards"
)

// pauseEpochs is the longest pause after all identities have missed their registration.
const pauseEpochs = 3

// Tradeoffs follow from the layers, the epochs and the gaps of a network.
type Tradeoffs struct {
	// Disk is nil for a test network, and if the network's units do not suit the members' largest disk.
	Disk *DiskUse
	// FirstRewards is when the first epoch with ballots begins.
	FirstRewards time.Time
	// LongestPause can follow an outage that spans a whole gap.
	LongestPause time.Duration
	// Issuance is the subsidy of the year from FirstRewards on, in smidge.
	Issuance uint64
	// Recomputed is the bytes of labels that one GPU computes in the longest gap.
	Recomputed float64
}

// DiskUse describes the members' largest disk, with all PoET schedules of the network.
type DiskUse struct {
	Size uint64
	// Share is the part of Size that earns, and YearlyReads the bytes that its proofs read in a year.
	Share, YearlyReads float64
	// isFull is true if the proofs of all identities fit their gaps.
	isFull bool
}

// weigh sets the tradeoffs of the final parameters, and adds a note if they waste disks or wear them out.
func (n *Network) weigh(o *Options) {
	p := &n.Params
	first := uint64(p.FirstLayer(n.firstEpoch()) - p.FirstEffectiveGenesis())
	end := min(first+uint64(forecast.Year/p.LayerDuration), math.MaxUint32)
	var gap time.Duration
	for _, s := range n.schedules {
		gap = max(gap, s.CycleGap)
	}
	labelRate := outlook.AssumedGPULabels * float64(network.Mainnet().Post.ScryptN) / float64(p.Post.ScryptN)
	var disk *DiskUse
	if o.isForDisks() {
		disk = planDisk(p, n.schedules, o.diskSize())
	}
	n.Tradeoffs = Tradeoffs{
		Disk: disk, FirstRewards: n.calendar().EpochStart(n.firstEpoch()),
		LongestPause: pauseEpochs * epochOf(n.cfg),
		Issuance:     rewards.NewSchedule().Between(uint32(first), uint32(end)),
		Recomputed:   labelRate * gap.Seconds(),
	}
	if disk == nil {
		return
	}
	if !disk.isFull {
		n.notef("The gap is too short to prove a whole disk of %s. A longer --cycle-gap or more PoET phases let more "+
			"of it earn.", decimalBytes(float64(disk.Size)))
	}
	if disk.YearlyReads > forecast.RatedYearlyReads {
		n.notef("Epochs of %s wear out hard disks, and their length cannot change after the genesis.",
			outlook.Duration(epochOf(n.cfg)))
	}
}

// planDisk returns nil if the network's units do not suit a disk of this size.
func planDisk(p *network.Params, schedules []schedule.Schedule, size uint64) *DiskUse {
	server, err := outlook.AssumedServer(&p.Post, size)
	if err != nil {
		return nil
	}
	earning := server.Earning(p, schedules)
	isFull := earning.Identities == server.Identities
	if earning.Identities == 0 { // the smallest identity may still fit
		server.Identities = int(min(server.Units/p.Post.MinNumUnits, outlook.MaxPlannedProofs/outlook.AssumedDisks))
		server.Units = p.Post.MinNumUnits
		earning = server.Earning(p, schedules)
	}
	return &DiskUse{Size: size, Share: earning.Bytes / float64(size), YearlyReads: earning.YearlyReads, isFull: isFull}
}

// describeTradeoffs writes rows of the summary.
func (n *Network) describeTradeoffs(w io.Writer) {
	t := &n.Tradeoffs
	p := &n.Params
	if d := t.Disk; d != nil {
		fmt.Fprintf(w, "usable share\t%.0f%% of a hard disk of %s earns; see --disk-size\n", 100*d.Share,
			decimalBytes(float64(d.Size)))
		fmt.Fprintf(w, "yearly reads\t%s\n", outlook.Wear(d.YearlyReads))
		fmt.Fprintf(w,
			"recomputing\ta cheater with one GPU can recompute %s of labels per gap, instead of storing them\n",
			decimalBytes(t.Recomputed))
	}
	fmt.Fprintf(w, "long outage\tan outage that spans the whole gap of %s can pause the network for up to %s\n",
		outlook.Duration(p.Poet.CycleGap), outlook.Duration(t.LongestPause))
	fmt.Fprintf(w, "issuance\t%s SMH in the first year with rewards\n", humanize.Comma(int64(t.Issuance/rewards.SMH)))
	when := t.FirstRewards.UTC().Format(time.RFC3339)
	if n.old == nil {
		when += fmt.Sprintf(" (%s after the genesis)", outlook.Duration(t.FirstRewards.Sub(p.Genesis.Time)))
	}
	fmt.Fprintf(w, "first rewards\t%s, in layer %d, the first of epoch %d\n", when, p.FirstLayer(n.firstEpoch()),
		n.firstEpoch())
}

func decimalBytes(bytes float64) string { return humanize.SIWithDigits(bytes, 1, "B") }
