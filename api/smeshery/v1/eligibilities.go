package smesheryv1

import (
	"fmt"
	"strings"
)

// Text returns the counts as all clients show them, as in "9 rewarded, 3 pending, 2 lost (2 hare failed)".
func (e *Eligibilities) Text() string {
	text := fmt.Sprintf("%d rewarded, %d pending, %d lost", e.GetRewarded(), e.GetPending(), e.GetLost())
	if e.GetLost() > 0 {
		text += " (" + e.Reasons() + ")"
	}
	return text
}

// Reasons returns the losses, as in "2 hare failed, 1 not synced".
func (e *Eligibilities) Reasons() string {
	parts := make([]string, len(e.GetLosses()))
	for i, l := range e.GetLosses() {
		parts[i] = fmt.Sprint(l.Count, " ", strings.ReplaceAll(l.Reason, "_", " "))
	}
	return strings.Join(parts, ", ")
}
