package smesheryv1

import (
	"fmt"
	"strings"

	"github.com/smeshery/smeshery/pkg/rewards"
)

// IncomeOf returns the income of an epoch; nil if the list has none.
func IncomeOf(all []*Income, epoch uint32) *Income {
	for _, i := range all {
		if i.Epoch == epoch {
			return i
		}
	}
	return nil
}

// TotalLost returns the sum of what was lost in some epochs.
func TotalLost(all []*Income) (sum uint64) {
	for _, i := range all {
		sum += i.Lost
	}
	return sum
}

// Open returns the part of the expected income that is not paid yet.
func (i *Income) Open() uint64 { return i.GetExpected() - i.GetPaid() }

// WithoutLosses returns the sum of what is paid, open and lost.
func (i *Income) WithoutLosses() uint64 { return i.GetExpected() + i.GetLost() }

// Shown returns the amounts without the digits that rewards.Rounded drops, so that the sums of what is shown add up.
func (i *Income) Shown() *Income {
	return &Income{
		Epoch: i.GetEpoch(), Paid: rewards.Shown(i.GetPaid()), Expected: rewards.Shown(i.GetExpected()),
		Lost: rewards.Shown(i.GetLost()), Losses: i.GetLosses(),
	}
}

// Text returns the amounts as all clients show them, as in "9.000 SMH expected, 4.000 SMH paid, 0 SMH lost".
func (i *Income) Text() string {
	text := fmt.Sprintf("%s expected, %s paid, %s lost",
		rewards.Rounded(i.GetExpected()), rewards.Rounded(i.GetPaid()), rewards.Rounded(i.GetLost()))
	if i.GetLost() > 0 {
		text += fmt.Sprintf(" of a possible %s (%s)", rewards.Rounded(i.Shown().WithoutLosses()), i.Causes())
	}
	return text
}

// Causes returns the losses, as in "late proof: 2.000 SMH, slower PoET: 0.100 SMH".
func (i *Income) Causes() string {
	parts := make([]string, len(i.GetLosses()))
	for n, l := range i.GetLosses() {
		parts[n] = l.Words() + ": " + rewards.Rounded(l.Amount)
	}
	return strings.Join(parts, ", ")
}

var causeWords = strings.NewReplacer("_", " ", "poet", "PoET")

// Words returns the cause for people.
func (l *LostIncome) Words() string { return causeWords.Replace(l.GetCause()) }

// Text compares the ticks, as in "950 ticks for epoch 7, 5.0% fewer than the best; the network's mean is 980".
func (r *PoetRound) Text() string {
	text := fmt.Sprintf("%d ticks for epoch %d, the best", r.GetTicks(), r.GetEpoch())
	if r.GetTicks() < r.GetBestTicks() {
		text = fmt.Sprintf("%d ticks for epoch %d, %.1f%% fewer than the best",
			r.Ticks, r.Epoch, 100-100*float64(r.Ticks)/float64(r.BestTicks))
	}
	if r.GetNetworkTicks() > 0 {
		text += fmt.Sprintf("; the network average is %d", r.NetworkTicks)
	}
	return text
}

// MissedWords returns why the identity has missed its ATX, for people; empty if it has not.
func (e *IdentityEpoch) MissedWords() string { return causeWords.Replace(e.GetMissed()) }
