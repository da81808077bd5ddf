package network

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

func TestRuleSchedule_AppliesEachVersionFromItsEpoch(t *testing.T) {
	schedule := RuleSchedule{{5, 1}, {9, 2}}
	for epoch, version := range map[wire.EpochID]RuleVersion{0: 0, 4: 0, 5: 1, 8: 1, 9: 2} {
		require.Equal(t, version, schedule.At(epoch), "epoch %d", epoch)
	}
	require.EqualValues(t, 5, schedule.StrictFrom())
	require.Zero(t, RuleSchedule{}.StrictFrom())
}

func TestRuleSchedule_MustRise(t *testing.T) {
	var longest RuleSchedule
	for i := range MaxRuleSwitches + 1 {
		longest = append(longest, RuleSwitch{wire.EpochID(i + 1), RuleVersion(i + 1)})
	}
	require.NoError(t, longest[:MaxRuleSwitches].Validate())
	for _, invalid := range []RuleSchedule{{{0, 1}}, {{1, 0}}, {{1, 1}, {2, 1}}, {{2, 1}, {2, 2}}, longest} {
		require.ErrorIs(t, invalid.Validate(), ErrRuleSchedule, invalid)
	}
}

func TestRuleSchedule_LacksNamesTheFirstEpochThatDiffers(t *testing.T) {
	local := RuleSchedule{{7, 1}}
	for name, c := range map[string]struct {
		other    RuleSchedule
		expected RuleSwitch
	}{
		"the same":         {other: local},
		"an outdated one":  {},
		"a further switch": {RuleSchedule{{7, 1}, {20, 2}}, RuleSwitch{20, 2}},
		"an earlier one":   {RuleSchedule{{5, 1}}, RuleSwitch{5, 1}},
		"a postponed one":  {RuleSchedule{{9, 1}}, RuleSwitch{7, 1}},
	} {
		lacking, found := local.Lacks(c.other)
		require.Equal(t, c.expected, lacking, name)
		require.Equal(t, c.expected != RuleSwitch{}, found, name)
	}
}
