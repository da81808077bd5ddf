package render

import (
	"cmp"
	"fmt"
	"strings"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/domain/tags"
	"github.com/smeshery/smeshery/pkg/rewards"
)

// Identities writes a row for each identity.
func Identities(t *terminal.Table, r *pb.ListIdentitiesResponse) {
	list := t.List("name", "id", "state", wide("signing"), "units", "data", wide("weight"), wide("eligibilities"),
		wide("rewarded"), wide("lost"), "last reward", wide("lost income"), wide("schedule"), wide("next deadline"),
		wide("tags"), wide("note"))
	var withNote int
	for _, i := range r.Identities {
		note := strings.Trim(i.Note+"; "+i.Storage.GetChange(), "; ")
		list.Row(i.Name, ShortID(i.Id), i.State.Text(), i.SigningText(), i.Units, Percent(i.Data), i.Weight,
			i.Eligibilities.GetTotal(), i.Eligibilities.GetRewarded(), i.Eligibilities.GetLost(),
			amount(t, i.LastReward.GetAmount()), amount(t, pb.TotalLost(i.Income)), i.ScheduleText(),
			Time(i.NextDeadline.GetTime()), cmp.Or(tags.Set(i.Tags).String(), "-"), note)
		if signing := i.SigningText(); signing != "active" && signing != "" {
			list.Remark("signing: " + signing)
		}
		list.Remark(note)
		if i.Note != "" {
			withNote++
		}
	}
	fmt.Fprintf(t, "identities: %d\n", r.Total)
	if withNote > 0 && withNote < len(r.Identities) {
		fmt.Fprintf(t, "--state attention lists the %d with a note\n", withNote)
	}
	for _, id := range r.RefusedPostServices {
		fmt.Fprintf(t, "the post-service for %s was rejected: its key file is missing on this node\n", id)
	}
}

// History writes an identity with its steps in each epoch. current is the current epoch.
func History(t *terminal.Table, h *pb.IdentityHistory, current uint32) {
	fmt.Fprintf(t, "id\t%s\nstate\t%s\ncoinbase\t%s\ndata\t%s\n", h.Identity.GetId(), h.Identity.GetState(), h.Coinbase,
		h.DataLocation)
	if change := h.Identity.GetStorage().GetChange(); change != "" {
		terminal.Row(t, "", change)
	}
	fmt.Fprintf(t, "schedule\t%s\nsigning\t%s\n", h.Identity.ScheduleText(), h.Identity.SigningText())
	if why := h.Identity.GetSigning().GetMessage(); why != "" {
		fmt.Fprintf(t, "\t%s\n", why)
	}
	if set := tags.Set(h.Identity.GetTags()); len(set) > 0 {
		terminal.Row(t, "tags", set)
	}
	showIncome(t, h.Identity.GetIncome(), current)
	steps := func(title string, all []*pb.Step) {
		fmt.Fprintf(t, "\n%s\n", title)
		for _, s := range all {
			terminal.Row(t, "", Time(s.Began), s.Name.Text(), s.Failure)
		}
	}
	steps("setup", h.Setup)
	for _, e := range h.Epochs {
		title := epochTitle(e.Epoch, current)
		if e.Epoch <= current {
			title += fmt.Sprintf(": weight %d, rewards %s", e.Weight, rewards.Rounded(e.Rewards))
		} else if e.Atx != "" {
			title += fmt.Sprintf(": weight %d", e.Weight)
		}
		if e.Missed != "" {
			title += "; ATX missed: " + e.MissedWords()
		}
		steps(title, e.Steps)
	}
	Tasks(t, h.Tasks)
	showProofs(t, h.Proofs)
}
