package render

import (
	"cmp"
	"fmt"
	"io"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

// Done writes what an action has done, or that it has only started.
func Done(t *terminal.Table, a *pb.Action) {
	fmt.Fprintf(t, "%s: %s\n", a.Outcome(), a.Description)
	if a.Running {
		fmt.Fprintln(t, `"smeshery worker tasks" shows the progress, and "smeshery node audit" the result`)
	}
}

// Outcome is Done for a reply that has no action after a dry run.
func Outcome(t *terminal.Table, a *pb.Action) {
	if a == nil {
		fmt.Fprintln(t, "dry run: nothing was changed")
		return
	}
	Done(t, a)
}

// actionsInPage is the length of a full ListActionsResponse.
const actionsInPage = 50

// Actions writes a row for each entry of the audit.
func Actions(t *terminal.Table, r *pb.ListActionsResponse) {
	list := t.List("id", "time", "actor", "action", terminal.Wide("result"))
	for _, a := range r.Actions {
		result := cmp.Or(a.Error, a.Outcome())
		list.Row(a.Id, Time(a.Time), a.Actor, a.Description, result)
		if result != "done" {
			list.Remark("result: " + result)
		}
	}
	if len(r.Actions) >= actionsInPage {
		fmt.Fprintf(t, "--before %d shows older actions\n", r.Actions[len(r.Actions)-1].Id)
	}
}

// Effects writes a line for each sentence about a change.
func Effects(w io.Writer, sentences []string) {
	for _, sentence := range sentences {
		terminal.Row(w, sentence)
	}
}
