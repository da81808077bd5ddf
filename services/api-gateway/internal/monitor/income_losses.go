package monitor

import (
	"cmp"
	"slices"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/pkg/wire"
)

// shareReallyLost returns the part of the identities' losses, from 0 to 1, that is a loss for the whole node.
//
// A layer divides its subsidy among those who propose in it. So a part of what one local identity loses goes to the
// other local identities, and that part must not count both as paid and as lost (docs/design/services.md). sum is the
// income of all local identities, and entitled is the part of the epoch's subsidy that they would get without any loss.
func shareReallyLost(sum *pb.Income, entitled, subsidy float64) float64 {
	lost := float64(sum.Lost)
	expected := float64(sum.Expected)
	kept := entitled - lost

	// A surplus can also come from fees and from absent foreign identities, and those make up for no loss. The local
	// identities get at most their share of what is lost, which is tiny in a large network.
	surplus := max(0, expected-kept)
	localShare := kept / max(subsidy-lost, 1)
	regained := min(surplus, lost*localShare)

	notEarned := subsidy - expected
	reallyLost := min(lost-regained, notEarned)
	return clamp(reallyLost/max(lost, 1), 0, 1)
}

// leastLoss is the smallest amount that counts as a loss, in smidge. Smaller amounts are errors of rounding.
const leastLoss = 1000

// scaleLosses reduces each loss of one identity to a share of its amount.
func scaleLosses(income *pb.Income, share float64) {
	losses := income.Losses
	income.Losses = nil
	income.Lost = 0
	for _, lost := range losses {
		if amount := uint64(float64(lost.Amount) * share); amount >= leastLoss {
			addLostIncome(income, outcome(lost.Cause), amount)
		}
	}
}

// sumIncomes adds up the incomes of different identities, or of different groups of identities.
func sumIncomes(epoch wire.EpochID, incomes []*pb.Income) *pb.Income {
	sum := &pb.Income{Epoch: uint32(epoch)}
	for _, each := range incomes {
		sum.Paid += each.Paid
		sum.Expected += each.Expected
		sum.Lost += each.Lost
		for _, lost := range each.Losses {
			entry := lossFor(sum, lost.Cause)
			entry.Amount += lost.Amount
			entry.Identities += lost.Identities
		}
	}
	slices.SortFunc(sum.Losses, mostCostlyFirst)
	return sum
}

// addLostIncome adds a loss to the income of one identity.
func addLostIncome(income *pb.Income, cause outcome, amount uint64) {
	if amount == 0 {
		return
	}
	income.Lost += amount
	entry := lossFor(income, string(cause))
	entry.Amount += amount
	entry.Identities = 1
	slices.SortFunc(income.Losses, mostCostlyFirst)
}

// lossFor returns the entry of an income for a cause, and adds that entry if it is missing.
func lossFor(income *pb.Income, cause string) *pb.LostIncome {
	for _, entry := range income.Losses {
		if entry.Cause == cause {
			return entry
		}
	}
	entry := &pb.LostIncome{Cause: cause}
	income.Losses = append(income.Losses, entry)
	return entry
}

func mostCostlyFirst(a, b *pb.LostIncome) int {
	return cmp.Or(cmp.Compare(b.Amount, a.Amount), cmp.Compare(a.Cause, b.Cause))
}
