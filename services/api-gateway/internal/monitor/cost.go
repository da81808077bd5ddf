package monitor

import (
	"fmt"
	"maps"
	"slices"

	"github.com/dustin/go-humanize/english"

	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// cost is the income of the identities that some problems concern. Each identity counts once.
type cost struct {
	identities int
	// atStake is what they could earn in the current epoch, or in the next one if that is more.
	atStake uint64
	// Losses have no record of the problem that caused them, so these are all losses of the identities.
	lostNow, lostLater uint64
}

func (v *FarmView) costOf(all []triage.Problem, epoch uint32) (c cost) {
	var current, next uint64
	concernsAll := slices.ContainsFunc(all, func(p triage.Problem) bool { return !p.Partial })
	endangered := endangeredBy(all)
	for i, identity := range v.identities {
		if !concernsAll && !endangered[identity.Id] {
			continue
		}
		c.identities++
		id, entitled := v.rows.steps[i].Node, v.rows.earnings.income.entitled
		current += entitled[targetOf{id, wire.EpochID(epoch)}]
		next += entitled[targetOf{id, wire.EpochID(epoch) + 1}]
		for _, income := range identity.Income {
			if income.Epoch == epoch {
				c.lostNow += income.Lost
			} else if income.Epoch > epoch {
				c.lostLater += income.Lost
			}
		}
	}
	c.atStake = max(current, next)
	return c
}

// endangeredBy returns the identities that may lose income by some problems that are Partial.
func endangeredBy(all []triage.Problem) triage.Scope {
	endangered := make(triage.Scope)
	for i := range all {
		if len(all[i].Identities) == 0 {
			maps.Copy(endangered, all[i].ExplainsFor)
		}
		for _, found := range all[i].Identities {
			if !found.KeepsEarning {
				endangered[found.Identity.Id] = true
			}
		}
	}
	return endangered
}

// String returns sentences on the cost; empty if nothing is at stake.
func (c cost) String() string {
	if c.atStake == 0 {
		return ""
	}
	text := fmt.Sprintf("About %s per epoch is at stake, from %s.",
		rewards.Rounded(c.atStake), english.Plural(c.identities, "identity", ""))
	if c.lostNow > 0 {
		text += fmt.Sprintf(" %s of this epoch's income is already lost.", rewards.Rounded(c.lostNow))
	}
	if c.lostLater > 0 {
		text += fmt.Sprintf(" %s of the next two epochs' income is already lost.", rewards.Rounded(c.lostLater))
	}
	return text
}
