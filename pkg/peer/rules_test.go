package peer

import (
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestRules_HaveOneText(t *testing.T) {
	rules := Rules{Latest: 1, Schedule: network.RuleSchedule{{Epoch: 5, Version: 1}, {Epoch: 40, Version: 2}}}
	require.Equal(t, "smeshery-rules/1 5:1 40:2", rules.String())
	require.Equal(t, rules, ParseRules(rules.String()))
	require.Equal(t, ProtocolVersion, Rules{Latest: 1}.String())
	for _, text := range []string{
		"", "ipfs/0.1.0", "smeshery-rules/1", "smeshery-rules/256 5:1", "smeshery-rules/1 05:1", "smeshery-rules/1 5",
		"smeshery-rules/1 5:1 4:2", "smeshery-rules/1 0:1", "smeshery-rules/1 4294967296:1", "smeshery-rules/1 5:1 ",
	} {
		require.Zero(t, ParseRules(text), text)
	}
}

func TestRules_LongestScheduleFits(t *testing.T) {
	longest := Rules{Latest: math.MaxUint8}
	for i := range network.MaxRuleSwitches {
		next := network.RuleSwitch{Epoch: wire.EpochID(4e9 + uint32(i)), Version: network.RuleVersion(200 + i)}
		longest.Schedule = append(longest.Schedule, next)
	}
	require.Equal(t, longest, ParseRules(longest.String()))
}

func FuzzParseRules(f *testing.F) {
	f.Add("smeshery-rules/1 5:1 40:2")
	f.Add("smeshery-rules/0 :")
	f.Fuzz(func(t *testing.T, text string) {
		rules := ParseRules(text)
		require.NoError(t, rules.Schedule.Validate())
		require.LessOrEqual(t, len(rules.String()), MaxRulesText)
		require.Contains(t, []string{text, ProtocolVersion}, rules.String())
	})
}

func TestRules_ReadyNeedsTheScheduleAndTheRelease(t *testing.T) {
	local := network.RuleSchedule{{Epoch: 5, Version: 1}, {Epoch: 40, Version: 2}}
	for text, expected := range map[string]Readiness{
		"smeshery-rules/2 5:1 40:2": Ready,
		"smeshery-rules/1 5:1 40:2": OldRelease,
		"smeshery-rules/2 5:1":      OtherFile,
		"":                          OtherFile,
	} {
		require.Equal(t, expected, ParseRules(text).ReadinessFor(local), text)
	}
	require.Empty(t, Rules{}.ReadinessFor(nil))
}

func TestLackedSwitch_BelievesNoStranger(t *testing.T) {
	in9 := network.RuleSchedule{{Epoch: 9, Version: network.StrictRules}}
	named := Announcer{Schedule: in9, Named: true}
	updated := Announcer{Schedule: in9, Dialled: true}
	outdated := Announcer{Dialled: true}
	liar := Announcer{Schedule: network.RuleSchedule{{Epoch: 1, Version: network.StrictRules}}, Dialled: true}
	sybils := slices.Repeat([]Announcer{{Schedule: network.RuleSchedule{{Epoch: 1, Version: network.StrictRules}}}}, 50)
	for name, c := range map[string]struct {
		peers    []Announcer
		expected wire.EpochID
	}{
		"no peers":                   {},
		"one liar":                   {peers: []Announcer{liar, outdated}},
		"inbound Sybils":             {peers: append(sybils, outdated)},
		"a bootnode":                 {[]Announcer{outdated, outdated, named}, 9},
		"most of the dialled peers":  {slices.Concat(sybils, []Announcer{liar, updated, updated}), 9},
		"most peers, if none is out": {[]Announcer{{Schedule: in9}, {Schedule: in9}, {}}, 9},
	} {
		lacked, found := LackedSwitch(nil, c.peers)
		require.Equal(t, c.expected, lacked.Epoch, name)
		require.Equal(t, c.expected > 0, found, name)
	}
}
