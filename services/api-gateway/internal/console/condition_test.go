package console

import (
	"testing"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/problems"
)

func TestConditions_AProblemReplacesTheStep(t *testing.T) {
	const waiting, proving = pb.IdentityState_waiting_for_poet, pb.IdentityState_proving
	counts := countConditions(
		[]*pb.StateCount{{State: waiting, Identities: 5}, {State: proving, Identities: 2}},
		[]*pb.Identity{
			{State: waiting, Note: "a file is missing", Problem: problems.PostDataUnavailable.Name},
			{State: proving, Note: "a file is missing", Problem: problems.PostDataUnavailable.Name},
			{State: waiting, Note: "a replica lacks its key", Problem: problems.KeyNotCopied.Name},
			{State: proving, Note: "it has no entry in the runbook"},
		})
	require.Equal(t, []conditionCount{
		{condition{"PoST data unavailable", "bad", "PostDataUnavailable"}, 2},
		{condition{"key not copied", "warn", "KeyNotCopied"}, 1},
		{condition{"other problem", "bad", "other_problem"}, 1},
		{condition{"waiting for PoET", "good", "waiting_for_poet"}, 3},
	}, counts)
}

func TestSpellOut(t *testing.T) {
	for name, text := range map[string]string{
		"ATXAtRisk": "ATX at risk", "PoetFailing": "PoET failing", "NoSpaceForData": "no space for data",
	} {
		require.Equal(t, text, spellOut(name))
	}
}
