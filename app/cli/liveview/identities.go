package liveview

import (
	"fmt"
	"strings"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

func stateText(state pb.IdentityState, publish uint32) string {
	if state == pb.IdentityState_published {
		return fmt.Sprintf("published in epoch %d", publish)
	}
	return state.Text()
}

func label(i *pb.IdentityStep) string {
	return strings.TrimSpace(fmt.Sprintf("%s %.8s", strings.TrimSuffix(i.Name, ".key"), i.Id))
}

func noted(line, note string) string {
	if note == "" {
		return line
	}
	return line + " (" + note + ")"
}

// stepLine describes the step of an identity, or of all identities in a state.
func stepLine(now time.Time, c *pb.StateCount) string {
	line := stateText(c.State, c.PublishEpoch)
	if c.StepDone != nil {
		line = bar(*c.StepDone) + " " + line
	}
	if left := c.Until.AsTime().Sub(now); left > 0 {
		line += ", " + remaining(left) + " left"
		if c.Identities > 1 {
			line += " for the slowest"
		}
	}
	return noted(line, c.Note)
}

// identityLines has a line for each identity if the status lists them and they fit, otherwise one for each state.
func identityLines(s *pb.Status, room int) (out []string) {
	total := int(s.Totals.GetIdentities())
	now := s.Time.AsTime()
	if total == 0 {
		return []string{"identities starting"}
	}
	if total > min(room, len(s.Identities)) {
		out = append(out, fmt.Sprintf("%d identities", total))
		for _, c := range s.Totals.States {
			out = append(out, fmt.Sprintf("%8d %s", c.Identities, stepLine(now, c)))
		}
		return out
	}
	wide := 0
	for _, i := range s.Identities {
		wide = max(wide, len(label(i)))
	}
	for _, i := range s.Identities {
		out = append(out, fmt.Sprintf("%-*s  %s", wide, label(i), stepLine(now, &pb.StateCount{
			State: i.State, PublishEpoch: i.PublishEpoch, Until: i.Until, StepDone: i.StepDone, Note: i.Note,
		})))
	}
	return out
}
