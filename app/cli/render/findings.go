package render

import (
	"cmp"
	"fmt"
	"io"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

// AllIsWell is the verdict on a node that IsWell.
const AllIsWell = "all is well"

// IsWell reports whether a node has neither problems nor notices.
func IsWell(s *pb.Status) bool { return len(s.GetProblems()) == 0 && len(s.GetNotices()) == 0 }

// Findings writes each problem as a paragraph, and then the notices. Without any it writes that all is well.
func Findings(w io.Writer, problems, notices []*pb.Problem) {
	if len(problems) == 0 && len(notices) == 0 {
		fmt.Fprintln(w, AllIsWell)
	}
	for i, problem := range problems {
		Problem(w, problem)
		if isLast := i == len(problems)-1 && len(notices) == 0; !isLast {
			fmt.Fprintln(w)
		}
	}
	for _, notice := range notices {
		terminal.Row(w, "notice", notice.Summary)
		optionalRow(w, "", cmp.Or(notice.Detail, notice.Meaning))
	}
}

// Problem writes a cause with its advice. Its cost and its consequences follow, without advice of their own.
func Problem(w io.Writer, p *pb.Problem) {
	terminal.Row(w, Severity(p), p.Summary)
	optionalRow(w, "", cmp.Or(p.Detail, p.Meaning))
	optionalRow(w, "to do", p.Resolution)
	optionalRow(w, "cost", p.Cost)
	label := "leads to"
	for _, consequence := range p.Consequences {
		terminal.Row(w, label, "- "+consequence.Summary)
		label = ""
	}
}

// Severity returns "critical" or "warning".
func Severity(p *pb.Problem) string {
	if p.Critical {
		return "critical"
	}
	return "warning"
}

func optionalRow(w io.Writer, label, text string) {
	if text != "" {
		terminal.Row(w, label, text)
	}
}
