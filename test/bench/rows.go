package bench

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
)

// row is a line of the table. Its target is that for the size full on two cores.
type row struct {
	name, title, target string
	measure             func(*run, context.Context) (string, error)
}

// noTarget marks a plain measurement.
const noTarget = "none"

// rows returns all in the order in which they are measured. Those up to "epoch" need few layers, so that they precede
// the epoch's change.
func rows() []row {
	return []row{
		{"load", "loading the history, with generating it", "30,000 ATXs and ballots a second", (*run).measureLoad},
		{"disk", "disk for an identity and epoch", noTarget, (*run).measureDisk},
		{"recovery", "a start of Smeshery; of go-spacemesh", "15 times as fast, at size small", (*run).measureRecovery},
		{"start", "from start to following the clock", "7.7 s", live((*session).measureStart)},
		{"first", "the first layers after a start", "no layer missed", live((*session).measureFirstLayers)},
		{"proposal", "first proposal after a start in mid-epoch", "15 s", live((*session).measureProposal)},
		{"prepare", "preparing the active set; hare's oracle", "5 s; 2 s", live((*session).measurePreparing)},
		{"bootstrap", "the bootstrap document", "15 s", live((*session).measureDocument)},
		{"set", "a foreign active set, fetched and weighed", "10 s, once", live((*session).measureSet)},
		{"layer", "a layer", noTarget, live((*session).measureLayers)},
		{"api", "the slowest API call; the slowest console page", "50 ms", live((*session).measureRequests)},
		{"epoch", "an epoch's change", "no layer missed", live((*session).measureChange)},
		{
			"memory", "memory of all services and Postgres, without RandomX", "3 GB steady, 4 GB at the peak",
			live((*session).measureMemory),
		},
		{"failover", "a standby of consensus takes over", "no layer missed", live((*session).measureFailover)},
		{"intake", "ATX intake without PoST", "no layer missed", (*run).measureIntake},
		{"post", "ATX intake with PoST", noTarget, (*run).measurePost},
		{"poet", "the positioning ATX; a PoET's round", "1 s; none", (*run).measureRound},
		{"checkpoint", "a checkpoint, written; restored", "5 min each, 1 GB", (*run).measureCheckpoint},
	}
}

// live measures in the session that has no special settings.
func live(measure func(*session, context.Context) (string, error)) func(*run, context.Context) (string, error) {
	return func(r *run, ctx context.Context) (string, error) {
		s, err := r.session(ctx, nil)
		if err != nil {
			return "", err
		}
		return measure(s, ctx)
	}
}

// RowNames returns the names of all rows.
func RowNames() []string { return slicesx.Map(rows(), func(r *row) string { return r.name }) }

func selectRows(names []string) ([]row, error) {
	for _, name := range names {
		if !slices.Contains(RowNames(), name) {
			return nil, fmt.Errorf("unknown row %q; expected some of %s", name, strings.Join(RowNames(), ", "))
		}
	}
	return slices.DeleteFunc(rows(), func(r row) bool { return len(names) > 0 && !slices.Contains(names, r.name) }), nil
}
