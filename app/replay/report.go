package replay

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Report is the result of a replay.
type Report struct {
	Source  string `json:"source"`
	Network string `json:"network"`

	FirstLayer wire.LayerID `json:"first_layer"`
	LastLayer  wire.LayerID `json:"last_layer"`
	// ResumedAfter is the last layer that an earlier run processed.
	ResumedAfter wire.LayerID `json:"resumed_after"`
	// Applied is the last applied layer, StateRoot its state root.
	Applied        wire.LayerID `json:"applied_layer"`
	LayersApplied  int          `json:"layers_applied"`
	LayersCompared int          `json:"layers_compared"`
	StateRoot      string       `json:"state_root"`

	Kinds  []*Tally `json:"kinds"`
	Checks []Check  `json:"checks"`

	Differences int `json:"differences"`
	// First are the first differences, and ByField counts all of them.
	First   []Difference   `json:"first_differences"`
	ByField map[string]int `json:"differences_by_field"`

	Seconds float64 `json:"seconds"`
}

// Tally counts the rows of a kind.
type Tally struct {
	Kind history.Kind `json:"kind"`
	// Objects is the sum of Validated, in this run, and Known, from an earlier one.
	Objects   int `json:"objects"`
	Validated int `json:"validated"`
	Known     int `json:"known"`
	// Refused objects were validated, but not accepted.
	Refused int `json:"refused"`
	// Compared is the number of compared rows.
	Compared int     `json:"compared"`
	Seconds  float64 `json:"seconds"`
}

// PerSecond returns how many objects were validated per second.
func (t *Tally) PerSecond() float64 {
	if t.Seconds == 0 {
		return 0
	}
	return float64(t.Validated) / t.Seconds
}

// tally returns the tally of a kind.
func (r *run) tally(k history.Kind) *Tally {
	for _, t := range r.report.Kinds {
		if t.Kind == k {
			return t
		}
	}
	t := &Tally{Kind: k}
	r.report.Kinds = append(r.report.Kinds, t)
	return t
}

// finishReport adds the final state of the target.
func (r *run) finishReport(ctx context.Context) {
	if gatherers, err := r.target.Gather(); err == nil {
		r.report.Checks = checks(gatherers)
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	applied, err := state.AppliedBetween(ctx, r.target.DB(), r.genesis+1, state.Latest)
	if err != nil || len(applied) == 0 {
		return
	}
	last := applied[len(applied)-1]
	r.report.Applied = last.Layer
	r.report.LayersApplied = len(applied)
	r.report.StateRoot = last.Root.String()
}
