package render

import (
	"cmp"
	"fmt"
	"io"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

// Done writes what an action has done.
func Done(w io.Writer, a *pb.Action) { fmt.Fprintf(w, "done: %s\n", a.Description) }

// Outcome is Done for a reply that has no action after a dry run.
func Outcome(w io.Writer, a *pb.Action) {
	if a == nil {
		fmt.Fprintln(w, "dry run: nothing was changed")
		return
	}
	Done(w, a)
}

// Actions writes a row for each entry of the audit.
func Actions(w io.Writer, r *pb.ListActionsResponse) {
	terminal.Row(w, "id", "time", "actor", "action", "result")
	for _, a := range r.Actions {
		result := "unknown"
		if a.Ended {
			result = "done"
		}
		terminal.Row(w, a.Id, Time(a.Time), a.Actor, a.Description, cmp.Or(a.Error, result))
	}
}

// Effects writes a line for each sentence about a change.
func Effects(w io.Writer, sentences []string) {
	for _, sentence := range sentences {
		terminal.Row(w, sentence)
	}
}
