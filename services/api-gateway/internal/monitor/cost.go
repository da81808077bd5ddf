package monitor

import (
	"fmt"
	"slices"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/pkg/rewards"
)

// costOf returns a sentence on the income of the identities that some problems concern; empty if none is at stake.
// Losses have no record of the problem that caused them, so the sentence has all losses of these identities.
func (v *FarmView) costOf(all []problem, epoch uint32) string {
	var identities int
	var perEpoch, lost uint64
	for _, identity := range v.identities {
		concerns := func(p problem) bool { return !p.Partial || p.explainsFor[identity.Id] }
		if !slices.ContainsFunc(all, concerns) {
			continue
		}
		identities++
		present, next := pb.IncomeOf(identity.Income, epoch), pb.IncomeOf(identity.Income, epoch+1)
		perEpoch += max(present.GetExpected()+present.GetLost(), next.GetExpected()+next.GetLost())
		for _, income := range identity.Income {
			if income.Epoch >= epoch {
				lost += income.Lost
			}
		}
	}
	if perEpoch == 0 {
		return ""
	}
	owners := fmt.Sprintf("%d identities", identities)
	if identities == 1 {
		owners = "1 identity"
	}
	text := fmt.Sprintf("At stake are about %s in each epoch, from %s", rewards.Rounded(perEpoch), owners)
	if lost > 0 {
		text += fmt.Sprintf("; %s of this epoch and the next ones are lost already", rewards.Rounded(lost))
	}
	return text + "."
}
