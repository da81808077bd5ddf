package replaycmd

import (
	"fmt"
	"maps"
	"slices"

	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/replay"
)

// printTable prints a report as text.
func printTable(w *terminal.Table, r *replay.Report) error {
	fmt.Fprintf(w, "\n%s, network %s, layers %d to %d\n\n", r.Source, r.Network, r.FirstLayer, r.LastLayer)
	fmt.Fprintln(w, "kind\tvalidated\tknown\trefused\tcompared\tseconds\tobjects/s")
	for _, k := range history.Kinds() {
		for _, t := range r.Kinds {
			if t.Kind == k {
				fmt.Fprintf(w, "%s\t%d\t%d\t%d\t%d\t%.2f\t%s\n", k, t.Validated, t.Known, t.Refused, t.Compared,
					t.Seconds, rate(t))
			}
		}
	}
	if len(r.Checks) > 0 {
		fmt.Fprintln(w)
		fmt.Fprintln(w, "verification\tchecks\tcore seconds\teach")
		for _, c := range r.Checks {
			fmt.Fprintf(w, "%s\t%.0f\t%.3f\t%.3f ms\n", c.Name, c.Count, c.Seconds, 1000*c.Seconds/c.Count)
		}
	}
	fmt.Fprintf(w, "\nlayers applied: %d, last layer: %d\n", r.LayersApplied, r.Applied)
	fmt.Fprintf(w, "last state root: %s\n", r.StateRoot)
	fmt.Fprintf(w, "time: %.1f s\n", r.Seconds)
	fmt.Fprintf(w, "differences: %d\n", r.Differences)
	if r.Differences > 0 {
		fmt.Fprintf(w, "\nfirst: %s\n", r.First[0])
		for _, field := range slices.Sorted(maps.Keys(r.ByField)) {
			fmt.Fprintf(w, "  %s: %d\n", field, r.ByField[field])
		}
	}
	return w.Flush()
}

func rate(t *replay.Tally) string {
	if t.Validated == 0 || t.Seconds == 0 {
		return "-"
	}
	return fmt.Sprintf("%.0f", t.PerSecond())
}
