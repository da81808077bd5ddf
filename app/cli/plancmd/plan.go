package plancmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/literal"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
)

const planText = `Calculates how long a farm takes to initialize its disks, how many nonces and PoET schedules
it needs, how much time it has to spare in each cycle gap, and how much each disk reads per year. It uses the
same model as a node's forecast, but does not need a node. The exit code is 1 if the proofs do not fit in a gap.
It plans for mainnet, unless you pass your network config with --network.

All defaults are assumptions rather than measurements, and are marked in the output. They describe one server
with 12 hard disks and 8 GPUs. The GPU speed is that of an RTX 3080 with postcli; measure yours with
"smeshery post bench", at 16 bytes per label.`

// quantity is a flag for a number within limits. It may have a unit of bytes, such as 18TB or 16TiB.
type quantity struct {
	name               string
	value, least, most uint64
	// unit is empty for a plain number.
	unit string
}

// Set implements pflag.Value.
func (q *quantity) Set(text string) error {
	value, err := literal.Size(strings.TrimSuffix(text, "/s"))
	if q.unit != "" && errors.Is(err, literal.ErrAmbiguous) {
		return err
	}
	isPlainNumber := strings.Trim(text, "0123456789") == ""
	wellFormed := err == nil && (q.unit != "" || isPlainNumber)
	inRange := value >= q.least && value <= q.most
	if !wellFormed || !inRange {
		return fmt.Errorf("expected %s to %s", q.format(q.least), q.format(q.most))
	}
	q.value = value
	return nil
}

// String implements pflag.Value.
func (q *quantity) String() string { return q.format(q.value) }

// Type implements pflag.Value.
func (q *quantity) Type() string {
	if q.unit == "" {
		return "N"
	}
	return "BYTES"
}

func (q *quantity) format(value uint64) string {
	if q.unit == "" {
		return fmt.Sprint(value)
	}
	return humanize.SIWithDigits(float64(value), 3, q.unit)
}

// planFlags describe a farm.
type planFlags struct {
	servers, disks, diskSize, diskSpeed, units, identities, nonces *quantity
	cores, k2powCores, hashRate, scanSpeed, gpus, gpuSpeed         *quantity
	// all has those above, in the order of the output.
	all       []*quantity
	schedules []string
}

func newPlanFlags(set *pflag.FlagSet) *planFlags {
	f := new(planFlags)
	add := func(name, unit string, value, least, most uint64, usage string) *quantity {
		q := &quantity{name: name, unit: unit, value: value, least: least, most: most}
		f.all = append(f.all, q)
		set.Var(q, name, usage)
		return q
	}
	f.servers = add("servers", "", 1, 1, 10_000, "storage servers")
	f.disks = add("disks", "", outlook.AssumedDisks, 1, 256, "disks per server")
	f.diskSize = add("disk-size", "B", 18e12, 1, 1e16, "size of each disk")
	f.diskSpeed = add("disk-speed", "B/s", forecast.AssumedReadRate, 1e3, 1e12,
		"average sequential read speed per disk")
	f.units = add("units", "", 16, 1, 1<<20, "units per identity")
	f.identities = add("identities", "", 0, 0, outlook.MaxPlannedProofs, "identities per disk; 0 fills the disk")
	f.cores = add("cores", "", outlook.AssumedCores, 1, 4096,
		"cores per server; its storage worker uses three quarters of them")
	f.k2powCores = add("k2pow-cores", "", 0, 0, 1e6, "total k2pow worker cores")
	f.hashRate = add("hash-rate", "", forecast.AssumedHashRate, 1, 1e5, "RandomX hashes per core per second")
	f.scanSpeed = add("scan-speed", "B/s", forecast.AssumedScanRate, 1e3, 1e12, "scan speed per core with 16 nonces")
	f.nonces = add("nonces", "", 0, 0, post.NumNonces, "nonces per pass; 0 chooses automatically")
	f.gpus = add("gpus", "", 8, 0, 1e5, "total GPUs in the farm; with 0, the servers' CPUs initialize the data")
	f.gpuSpeed = add("gpu-speed", "B/s", outlook.AssumedGPULabels, 1e3, 1e12, "label output per GPU")
	nodeconfig.NetworkFlag(set)
	set.StringP("preset", "p", network.MainnetName, "network `name`, if --network is not set")
	set.StringSliceVar(&f.schedules, "schedule", nil,
		"`[NAME=]PHASE/GAP` of each PoET schedule; default is as many as are needed, with the network's gap")
	return f
}

// New returns the command plan.
func New(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "plan [flags]", Short: "check whether planned hardware can prove in time", Long: planText,
	}
	c.Flags().SortFlags = false
	f := newPlanFlags(c.Flags())
	nodeconfig.CompletePresets(c)
	asJSON := command.JSONFlag(c.Flags())
	return command.WithRun(c, func(context.Context) error {
		report, err := f.plan(c.Flags())
		if err != nil {
			return command.Usage(err)
		}
		if *asJSON {
			return command.Verdict(report.Fits, ui.PrintJSON(report))
		}
		return command.Verdict(report.Fits, report.print(ui.Table()))
	})
}

// plan reports whether the hardware proves in time with the given schedules. If none is given, it starts with the
// network's schedule, adds schedules until a plan fits or the epoch is full, and reports each plan that it has tried.
func (f *planFlags) plan(set *pflag.FlagSet) (*Report, error) {
	n, err := nodeconfig.Params(set)
	if err != nil {
		return nil, err
	}
	if !set.Changed("units") {
		f.units.value = max(min(f.units.value, uint64(n.Post.MaxNumUnits)), uint64(n.Post.MinNumUnits))
	}
	h, err := f.hardware(&n.Post)
	if err != nil {
		return nil, err
	}
	schedules, err := parseSchedules(&n, f.schedules)
	if err != nil {
		return nil, err
	}
	if len(schedules) == 0 {
		return f.report(set, &n, h, outlook.Plans(&n, h)), nil
	}
	return f.report(set, &n, h, []outlook.Plan{outlook.PlanWith(&n, h, schedules)}), nil
}

// hardware returns the farm that the flags describe, if its identities are valid and fit on its disks.
func (f *planFlags) hardware(rules *network.PostParams) (*outlook.Hardware, error) {
	farm := &outlook.Hardware{
		Servers: int(f.servers.value), Disks: int(f.disks.value), Identities: int(f.identities.value),
		Units: uint32(f.units.value), Nonces: uint32(f.nonces.value), DiskRate: float64(f.diskSpeed.value),
		LabelRate: float64(f.gpus.value * f.gpuSpeed.value),
		CPU: forecast.CPU{
			Cores:    outlook.ProvingCores(int(f.cores.value)),
			HashRate: float64(f.hashRate.value), ScanRate: float64(f.scanSpeed.value),
			RemoteHashRate: float64(f.k2powCores.value*f.hashRate.value) / float64(f.servers.value),
		},
	}
	if f.gpus.value == 0 {
		farm.LabelRate = forecast.AssumedCoreLabels * float64(farm.Servers*farm.CPU.Cores)
	}
	identitySize := uint64(forecast.New(*rules).Bytes(farm.Units))
	capacity := f.diskSize.value / identitySize
	if farm.Identities == 0 {
		farm.Identities = int(min(capacity, outlook.MaxPlannedProofs+1))
	}
	switch {
	case farm.Units < rules.MinNumUnits || farm.Units > rules.MaxNumUnits:
		return nil, fmt.Errorf("--units is %d, but the network allows %d to %d", farm.Units, rules.MinNumUnits,
			rules.MaxNumUnits)
	case farm.Nonces%post.NoncesPerGroup != 0:
		return nil, fmt.Errorf("--nonces is %d, expected a multiple of 16", farm.Nonces)
	case capacity < uint64(max(farm.Identities, 1)):
		return nil, fmt.Errorf("a disk of %s has free space for %d identities of %s; lower --units or --identities",
			f.diskSize, capacity, humanize.IBytes(identitySize))
	case farm.Identities*farm.Disks > outlook.MaxPlannedProofs:
		return nil, fmt.Errorf("a server would have more than %d identities; raise --units, or set --identities",
			outlook.MaxPlannedProofs)
	}
	return farm, nil
}

// parseSchedules parses the values of --schedule, each [NAME=]PHASE/GAP.
func parseSchedules(n *network.Params, texts []string) (all []schedule.Schedule, _ error) {
	if len(texts) > outlook.MaxPlannedSchedules {
		return nil, fmt.Errorf("--schedule: expected at most %d", outlook.MaxPlannedSchedules)
	}
	epoch := n.LayerDuration * time.Duration(n.LayersPerEpoch)
	for i, text := range texts {
		name, times, named := strings.Cut(text, "=")
		if !named {
			name = fmt.Sprint("phase-", i+1)
			times = text
		}
		phase, gap, _ := strings.Cut(times, "/")
		s := schedule.Schedule{Name: name, PoetParams: n.Poet}
		var phaseErr, gapErr error
		s.PhaseShift, phaseErr = time.ParseDuration(phase)
		s.CycleGap, gapErr = time.ParseDuration(gap)
		withinEpoch := min(s.PhaseShift, s.CycleGap) > 0 && max(s.PhaseShift, s.CycleGap) < epoch
		if cmp.Or(phaseErr, gapErr) != nil || !withinEpoch {
			return nil, fmt.Errorf("--schedule is %q, expected PHASE/GAP such as 288h/24h, each below %v", text, epoch)
		}
		taken := slices.ContainsFunc(all, func(other schedule.Schedule) bool { return other.Name == name })
		if taken || !schedule.ValidName(name) {
			return nil, fmt.Errorf("--schedule: the name %q is used twice, or has characters other than letters, "+
				"digits and -", name)
		}
		all = append(all, s)
	}
	return all, nil
}
