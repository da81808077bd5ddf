package render

import (
	"fmt"
	"io"
	"strings"

	"github.com/dustin/go-humanize/english"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

// maxNamedWorkers is how many busy storage workers the status names.
const maxNamedWorkers = 3

// rebootText returns whether a reboot of a storage worker's machine would put proofs at risk.
func rebootText(worker *pb.StorageWorker) string {
	switch {
	case worker.ProofsDue > 0:
		return fmt.Sprintf("do not reboot: %s due by %s",
			english.Plural(int(worker.ProofsDue), "proof is", "proofs are"), Time(worker.BusyUntil))
	case worker.ProofsOverdue > 0:
		return fmt.Sprintf("a reboot delays %s", english.Plural(int(worker.ProofsOverdue), "overdue proof", ""))
	case worker.BusyFrom != nil:
		return "a reboot risks no proof until " + Time(worker.BusyFrom)
	default:
		return ""
	}
}

// showReboot sums up the storage workers in one row. It goes by the clock, because their counts may be outdated.
func showReboot(w io.Writer, status *pb.Status) {
	var busy []string
	var next *timestamppb.Timestamp
	for _, worker := range status.StorageWorkers {
		switch from := worker.BusyFrom; {
		case from == nil:
		case !from.AsTime().After(status.Time.AsTime()), worker.ProofsOverdue > 0:
			busy = append(busy, workerName(worker.Name))
		case next == nil || from.AsTime().Before(next.AsTime()):
			next = from
		}
	}
	switch {
	case len(busy) > maxNamedWorkers:
		terminal.Row(w, "reboot", fmt.Sprintf(`wait for the proofs on %d machines; see "worker list"`, len(busy)))
	case len(busy) > 0:
		terminal.Row(w, "reboot", "wait for the proofs on "+strings.Join(busy, ", "))
	case next != nil:
		terminal.Row(w, "reboot", "risks no proof until "+Time(next))
	}
}
