package render

import (
	"fmt"
	"io"
	"strings"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/pkg/rewards"
)

// Identities writes a row for each identity.
func Identities(w io.Writer, r *pb.ListIdentitiesResponse) {
	terminal.Row(w, "name", "id", "state", "signing", "units", "data", "weight", "eligibilities", "rewarded", "lost",
		"last reward", "lost income", "schedule", "next deadline", "note")
	for _, i := range r.Identities {
		terminal.Row(w, i.Name, fmt.Sprintf("%.10s", i.Id), i.State.Text(), i.Signing.Text(), i.Units,
			Percent(i.Data),
			i.Weight, i.Eligibilities.GetTotal(), i.Eligibilities.GetRewarded(), i.Eligibilities.GetLost(),
			rewards.Coins(i.LastReward.GetAmount()), rewards.Rounded(pb.TotalLost(i.Income)), i.ScheduleText(),
			Time(i.NextDeadline.GetTime()), strings.Trim(i.Note+"; "+i.Storage.GetChange(), "; "))
	}
	fmt.Fprintf(w, "identities: %d\n", r.Total)
	for _, id := range r.RefusedPostServices {
		fmt.Fprintf(w, "the post-service of %s is refused: its key file is missing here\n", id)
	}
}

// History writes an identity with its steps in each epoch. present is the current epoch.
func History(w io.Writer, h *pb.IdentityHistory, present uint32) {
	fmt.Fprintf(w, "id\t%s\nstate\t%s\ncoinbase\t%s\ndata\t%s\n", h.Identity.GetId(), h.Identity.GetState(), h.Coinbase,
		h.DataLocation)
	if change := h.Identity.GetStorage().GetChange(); change != "" {
		terminal.Row(w, "", change)
	}
	fmt.Fprintf(w, "schedule\t%s\nsigning\t%s\n", h.Identity.ScheduleText(), h.Identity.GetSigning().Text())
	if why := h.Identity.GetSigning().GetMessage(); why != "" {
		fmt.Fprintf(w, "\t%s\n", why)
	}
	showIncome(w, h.Identity.GetIncome(), present)
	steps := func(title string, all []*pb.Step) {
		fmt.Fprintf(w, "\n%s\n", title)
		for _, s := range all {
			terminal.Row(w, "", Time(s.Began), s.Name.Text(), s.Failure)
		}
	}
	steps("setup", h.Setup)
	for _, e := range h.Epochs {
		title := epochTitle(e.Epoch, present)
		if e.Epoch <= present {
			title += fmt.Sprintf(": weight %d, rewards %s", e.Weight, rewards.Coins(e.Rewards))
		} else if e.Atx != "" {
			title += fmt.Sprintf(": weight %d", e.Weight)
		}
		steps(title, e.Steps)
	}
	Tasks(w, h.Tasks)
	showProofs(w, h.Proofs)
}
