package render

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/rewards"
)

// wide marks the header of a column that needs -o wide.
type wide = terminal.Wide

// ShortID returns the first digits of an identity's id. All commands accept them in the place of the id.
func ShortID(id string) string { return fmt.Sprintf("%.10s", id) }

// amount returns an amount for a column. It is rounded on a terminal, and exact for a script.
func amount(t *terminal.Table, smidge uint64) string {
	if t.IsFitted() {
		return rewards.Rounded(smidge)
	}
	return rewards.Coins(smidge)
}

// workerName returns the name by which commands know a storage worker. The API has no name for the node's own worker.
func workerName(name string) string { return cmp.Or(name, contract.SoleProcess) }

// Time returns a time in the local zone, or a dash if there is none.
func Time(t *timestamppb.Timestamp) string {
	if t == nil {
		return "-"
	}
	return terminal.Time(t.AsTime())
}

// Percent returns how much of some work is done.
func Percent(p *pb.Progress) string {
	return fmt.Sprintf("%d%%", 100*p.GetDone()/max(1, p.GetTotal()))
}

// epochTitle marks an epoch that has not begun, whose zeros are no results.
func epochTitle(epoch, current uint32) string {
	if epoch > current {
		return fmt.Sprintf("epoch %d (not started)", epoch)
	}
	return fmt.Sprint("epoch ", epoch)
}

// showCounts sums up a list by the states of its rows, because only the end of a long list stays on the screen.
func showCounts(t *terminal.Table, rows string, byState map[string]int) {
	var counts []string
	for _, state := range slices.Sorted(maps.Keys(byState)) {
		counts = append(counts, fmt.Sprint(byState[state], " ", state))
	}
	terminal.Row(t, rows+": "+cmp.Or(strings.Join(counts, ", "), "0"))
}

// showPage says how much of a list is shown.
func showPage(t *terminal.Table, rows string, shown int, total uint32) {
	text := fmt.Sprintf("%s: %d of %d", rows, shown, total)
	if shown < int(total) {
		text += "; --offset shows the others"
	}
	terminal.Row(t, text)
}

// firstNames returns the beginning of a list, and the number of the other names.
func firstNames(names []string) string {
	const shown = 10
	if len(names) <= shown {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s, and %d more", strings.Join(names[:shown], ", "), len(names)-shown)
}
