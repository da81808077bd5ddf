package plancmd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/network"
)

// Report is the output of smeshery disk plan.
type Report struct {
	Network    string  `json:"network"`
	Epoch      seconds `json:"epoch_seconds"`
	Inputs     []Input `json:"inputs"`
	Identities int     `json:"identities"`
	Bytes      float64 `json:"bytes"`
	// LabelRate is in bytes.
	LabelRate    float64 `json:"label_bytes_per_second"`
	Initializing seconds `json:"initializing_seconds"`
	Fits         bool    `json:"fits"`
	// YearlyReads is the bytes that each disk reads with all its identities.
	YearlyReads float64 `json:"disk_bytes_read_per_year"`
	// EarningIdentities is how many identities of a disk fit the gaps, and EarningShare their share of its size.
	EarningIdentities int     `json:"earning_identities_per_disk"`
	EarningShare      float64 `json:"earning_share"`
	// Schedules are those that get identities.
	Schedules []plannedGap `json:"schedules"`
	// Fewer has the worst gap of each plan with fewer schedules: one, two, and so on.
	Fewer []plannedGap `json:"with_fewer_schedules"`
}

// Input is a flag with the value that the plan has used.
type Input struct {
	Flag    string `json:"flag"`
	Value   uint64 `json:"value"`
	Assumed bool   `json:"assumed"`
	text    string
}

// plannedGap is the outlook of each disk for a schedule.
type plannedGap struct {
	Name       string  `json:"name"`
	PhaseShift seconds `json:"phase_shift_seconds"`
	CycleGap   seconds `json:"cycle_gap_seconds"`
	Identities int     `json:"identities_per_disk"`
	Nonces     uint32  `json:"nonces"`
	Expected   seconds `json:"expected_seconds"`
	Margin     seconds `json:"margin_seconds"`
	Advice     string  `json:"advice,omitempty"`
}

type seconds float64

func secondsOf(d time.Duration) seconds { return seconds(d.Round(time.Millisecond).Seconds()) }

func (s seconds) duration() time.Duration { return time.Duration(float64(s) * float64(time.Second)) }

// String implements fmt.Stringer.
func (s seconds) String() string { return outlook.Duration(s.duration()) }

// exact returns the time as settings have it.
func (s seconds) exact() string {
	return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(s.duration().Round(time.Millisecond).String())
}

// report describes the last of the plans.
func (f *planFlags) report(set *pflag.FlagSet, n *network.Params, h *outlook.Hardware, tried []outlook.Plan) *Report {
	plan := &tried[len(tried)-1]
	earning := h.Earning(n, plan.Schedules)
	r := &Report{
		Network: n.Name, Epoch: secondsOf(n.LayerDuration * time.Duration(n.LayersPerEpoch)),
		Identities: h.Servers * h.Disks * h.Identities, Bytes: plan.Bytes, LabelRate: h.LabelRate,
		YearlyReads: plan.YearlyReads, EarningIdentities: earning.Identities,
		EarningShare: earning.Bytes / float64(f.diskSize.value),
		Initializing: secondsOf(plan.Initializing), Fits: plan.Fits(), Schedules: gapsOf(plan), Fewer: []plannedGap{},
	}
	for _, q := range f.all {
		if q.value > 0 || q == f.gpus {
			r.Inputs = append(r.Inputs, Input{q.name, q.value, !set.Changed(q.name), q.String()})
		}
	}
	// The earlier plans had fewer schedules. Of each, the report has the gap with the smallest margin.
	for i := range len(tried) - 1 {
		r.Fewer = append(r.Fewer, slices.MinFunc(gapsOf(&tried[i]), func(a, b plannedGap) int {
			return cmp.Compare(a.Margin, b.Margin)
		}))
	}
	return r
}

func gapsOf(p *outlook.Plan) (out []plannedGap) {
	for _, g := range p.Gaps {
		s, _ := schedule.Set{All: p.Schedules}.Named(g.Schedule)
		out = append(out, plannedGap{
			Name: s.Name, PhaseShift: secondsOf(s.PhaseShift), CycleGap: secondsOf(s.CycleGap), Identities: g.Proofs,
			Nonces: g.Nonces, Expected: secondsOf(g.Expected.Sub(g.Opens)), Margin: secondsOf(g.Margin),
			Advice: g.Advice.Text(),
		})
	}
	return out
}

func (r *Report) print(w *terminal.Table) error {
	for _, in := range r.Inputs {
		origin := "given"
		if in.Assumed {
			origin = "assumed"
		}
		terminal.Row(w, "--"+in.Flag, in.text, origin)
	}
	fmt.Fprintf(w, "\n%s %s on %s with %s of data.\n", humanize.Comma(int64(r.Identities)),
		english.PluralWord(r.Identities, "identity", "identities"), r.Network, humanize.SIWithDigits(r.Bytes, 1, "B"))
	fmt.Fprintf(w, "Initialization takes %s, with labels computed at %s.\n", r.Initializing,
		humanize.SIWithDigits(r.LabelRate, 2, "B/s"))
	fmt.Fprintf(w, "An epoch lasts %s. Each disk reads %s.\n", r.Epoch, outlook.Wear(r.YearlyReads))
	fmt.Fprintf(w, "With these schedules, %.0f%% of each disk earns: %s.\n\n", 100*r.EarningShare,
		english.Plural(r.EarningIdentities, "identity", "identities"))
	list := w.List("schedule", "phase shift", "cycle gap", terminal.Wide("identities per disk"),
		terminal.Wide("nonces"), "last proof after", "margin")
	for _, g := range r.Schedules {
		list.Row(g.Name, g.PhaseShift.exact(), g.CycleGap.exact(), g.Identities, g.Nonces, g.Expected, g.Margin)
	}
	fmt.Fprintln(w)
	for _, g := range r.Schedules {
		if g.Advice != "" {
			fmt.Fprintf(w, "Schedule %s does not fit. %s\n", g.Name, g.Advice)
		}
	}
	if r.Fits {
		fmt.Fprintln(w, "Every gap fits. The margins allow for bad luck, but not for slower hardware.")
	}
	if len(r.Fewer) > 0 {
		fmt.Fprintf(w, "With the network's schedule alone the margin is %s.\n", r.Fewer[0].Margin)
		fmt.Fprintln(w, "Each schedule needs PoETs with a matching phase shift and cycle gap.")
	}
	return w.Flush()
}
