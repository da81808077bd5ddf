package smesheryv1

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/smeshery/smeshery/pkg/rewards"
)

// RewardColumns returns the header of a CSV file of rewards.
func RewardColumns() []string {
	return []string{"time", "layer", "epoch", "identity", "coinbase", "total_smh", "subsidy_smh"}
}

// Cells returns the reward as a row below RewardColumns. The time is in UTC, and the amounts are exact.
func (r *PaidReward) Cells() []string {
	return []string{
		r.Time.AsTime().Format(time.RFC3339), fmt.Sprint(r.Layer), fmt.Sprint(r.Epoch), r.Identity, r.Coinbase,
		decimal(r.Amount), decimal(r.Subsidy),
	}
}

func decimal(smidge uint64) string { return strings.TrimSuffix(rewards.Coins(smidge), " SMH") }

// StatementColumns returns the header of a CSV file of a statement with some groups.
func StatementColumns(groupBy []string) []string {
	return slices.Concat(groupBy,
		[]string{"from_layer", "to_layer", "rewards", "amount_smh", "subsidy_smh", "identities"})
}

// Cells returns the row as a row below StatementColumns. The amounts are exact, and spaces separate the names.
func (r *StatementRow) Cells() []string {
	return TextCells(slices.Concat(r.Groups, []string{
		fmt.Sprint(r.FromLayer), fmt.Sprint(r.ToLayer), fmt.Sprint(r.Rewards), decimal(r.Amount), decimal(r.Subsidy),
		strings.Join(r.Identities, " "),
	}))
}

// IdentitiesText returns the first names, and how many more there are.
func (r *StatementRow) IdentitiesText() string {
	const shown = 3
	if len(r.Identities) <= shown {
		return strings.Join(r.Identities, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(r.Identities[:shown-1], ", "), len(r.Identities)-shown+1)
}

// TextCells returns the cells of a CSV row so that spreadsheets run none of them as a formula.
func TextCells(cells []string) []string {
	out := slices.Clone(cells)
	for i, cell := range out {
		if strings.IndexAny(cell, "=+-@\t\r\n") == 0 {
			out[i] = "'" + cell
		}
	}
	return out
}
