package monitor

import (
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// The identities have other shares in the next epoch, and each may have several of the problems of one tree.
func TestCost_NeverExceedsWhatAnEpochPays(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		players := rapid.SliceOfN(rapid.Custom(randomPlayer), 1, 8).Draw(t, "players")
		players[0].isForeign = false
		current := play(players, rapid.IntRange(0, playedLayers).Draw(t, "passed layers"))
		next := play(rapid.Permutation(players).Draw(t, "shares in the next epoch"), 0)
		for i, identity := range current.identities {
			income := next.identities[i].Income[0]
			income.Epoch++
			identity.Income = append(identity.Income, income)
			current.rows.earnings.income.entitled[targetOf{current.rows.steps[i].Node, playedEpoch + 1}] =
				next.rows.earnings.income.entitled[targetOf{next.rows.steps[i].Node, playedEpoch}]
		}
		var members []triage.Problem
		for _, identity := range rapid.SliceOfN(rapid.SampledFrom(current.identities), 1, 20).Draw(t, "concerned") {
			found := []triage.IdentityFinding{{Identity: identity}}
			members = append(members, triage.IdentitiesProblem(problems.PostDataUnavailable, found))
		}

		c := current.costOf(members, playedEpoch)
		require.LessOrEqual(t, float64(c.atStake), current.subsidy+rounding)
		require.LessOrEqual(t, max(c.lostNow, c.lostLater), c.atStake+rounding)
	})
}

func TestCost_NoneForAMoveThatFails(t *testing.T) {
	failing := func(kind contract.TaskKind, moveTo string) triage.Scope {
		s := newStory()
		s.lasting(func(f *mainnetFarm) {
			f.disks[1].Status.Free = 1 << 50
			task := f.addTask(kind, f.steps[0].Node, midRound, false)
			task.MoveTo = moveTo
			task.HasSource = moveTo != ""
			fails(task)
		})
		require.Equal(t, []string{"TaskFailing"}, namesOf(s.status.Problems))
		return endangeredBy(s.farm.problems)
	}
	require.Empty(t, failing(contract.PostInit, "rack1"))
	require.NotEmpty(t, failing(contract.PostProve, ""))
}
