package smesheryv1

import (
	"fmt"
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
	decimal := func(smidge uint64) string { return strings.TrimSuffix(rewards.Coins(smidge), " SMH") }
	return []string{
		r.Time.AsTime().Format(time.RFC3339), fmt.Sprint(r.Layer), fmt.Sprint(r.Epoch), r.Identity, r.Coinbase,
		decimal(r.Amount), decimal(r.Subsidy),
	}
}
