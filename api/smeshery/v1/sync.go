package smesheryv1

import (
	"fmt"
	"time"

	"github.com/dustin/go-humanize"
)

// Text describes the step at a time, as the console and the commands show it.
func (s *Sync) Text(now time.Time) string {
	objects, counted := map[string]string{"atxs": "ATXs", "layers": "layers"}[s.GetStep()]
	if !counted {
		return "listening to gossip before participating"
	}
	p := s.GetProgress()
	text := fmt.Sprintf("syncing %s: %s", objects, humanize.Comma(int64(p.GetDone())))
	if p.GetTotal() > 0 {
		text += fmt.Sprintf(" of %s (%d%%)", humanize.Comma(int64(p.Total)), 100*p.Done/p.Total)
	}
	if p.GetPerSecond() > 0 {
		text += ", " + humanize.Comma(int64(60*p.PerSecond)) + " a minute"
	}
	if p.GetEta() != nil {
		text += ", about " + humanize.RelTime(now, now.Add(max(p.Eta.AsTime().Sub(now), time.Second)), "left", "")
	}
	return text
}
