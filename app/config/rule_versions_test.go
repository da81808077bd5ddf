package config

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/network"
)

// withRules returns the file of a private network that has the times of mainnet.
func withRules(versions string) string {
	return fmt.Sprintf(`{"genesis":{"genesis-extra-data":"ours"},"smeshery":{"rule-versions":{%s}}}`, versions)
}

func TestRuleVersions_ChangeOnlyTheFuture(t *testing.T) {
	t.Parallel()
	inEpoch5 := mainnetEpoch(5)
	restartInEpoch4 := []string{"--recovery-layer=16128", "--recovery-uri=file:///c.json"}
	for name, c := range map[string]struct {
		saved, now string
		flags      []string
		refusal    string
	}{
		"a switch in two epochs":    {now: `"7":1`},
		"an unknown version":        {saved: `"3":1`, now: `"3":1,"7":2`},
		"a postponed switch":        {saved: `"7":1`, now: `"9":1`},
		"a cancelled switch":        {saved: `"7":1`},
		"a restart":                 {now: `"3":1`, flags: restartInEpoch4},
		"a restart before a switch": {saved: `"6":1`, now: `"3":1`, flags: restartInEpoch4},
		"a switch in the next one":  {now: `"6":1`, refusal: "epoch 6 may already have ATXs with version 0"},
		"a missed switch":           {now: `"5":1`, refusal: "epoch 5 has already passed with version 0"},
		"an end of the rules":       {saved: `"3":1`, now: `"9":1`, refusal: "already passed with version 1"},
		"a missed switch after a restart": {
			saved: `"3":1`, now: `"3":1,"5":2`, flags: restartInEpoch4, refusal: "cannot change to version 2",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			saved := resolve(t, withRules(c.saved))
			now := resolve(t, withRules(c.now), c.flags...)
			resumed, err := now.Resume(save(t, saved), inEpoch5)
			inDatabase := now.CheckRules(saved.Rules(), inEpoch5)
			if c.refusal != "" {
				require.ErrorContains(t, err, ruleVersionsPath)
				require.ErrorContains(t, err, c.refusal)
				require.ErrorContains(t, inDatabase, c.refusal)
				return
			}
			require.NoError(t, err)
			require.NoError(t, inDatabase)
			require.Equal(t, now.Smeshery.RuleVersions.Schedule(), resumed.Smeshery.RuleVersions.Schedule())
		})
	}
}

func TestRuleVersions_OutlastAnOutdatedFile(t *testing.T) {
	saved := resolve(t, withRules(`"3":1`))
	outdated := resolve(t, withRules(""))
	resumed, err := outdated.Resume(save(t, saved), mainnetEpoch(5))
	require.NoError(t, err)
	schedule := network.RuleSchedule{{Epoch: 3, Version: network.StrictRules}}
	require.Equal(t, schedule, resumed.Smeshery.RuleVersions.Schedule())
	require.ErrorContains(t, outdated.CheckRules(saved.Rules(), mainnetEpoch(5)), "has already passed")
}

func TestRuleVersions_AreNotComparedWithADatabaseThatLacksThem(t *testing.T) {
	older := strings.Replace(resolve(t, withRules("")).Rules(), `"rule-versions": {}`, "", 1)
	require.NotContains(t, older, "rule-versions")
	require.NoError(t, resolve(t, withRules(`"1":1`)).CheckRules(older, mainnetEpoch(5)))
}

func TestRuleVersions_AreReadFromEachSource(t *testing.T) {
	for _, in := range []Input{
		{File: []byte(withRules(`"5":1`))},
		{Optional: true, Args: []string{`--rule-versions={"5":1}`}},
		{Optional: true, Environ: []string{`SMESHERY_RULE_VERSIONS={"5":1}`}},
	} {
		c, _, err := Resolve(in)
		require.NoError(t, err)
		schedule := network.RuleSchedule{{Epoch: 5, Version: network.StrictRules}}
		require.Equal(t, schedule, c.Smeshery.RuleVersions.Schedule())
	}
	for _, invalid := range []string{`"0":1`, `"5":0`, `"5":257`, `"5":2,"6":1`} {
		_, _, err := Resolve(Input{File: []byte(withRules(invalid))})
		require.ErrorContains(t, err, network.ErrRuleSchedule.Error(), invalid)
	}
}

func TestRuleVersions_AreNamedAsTheSuccessorOfStrictFrom(t *testing.T) {
	const advice = `replace it with "rule-versions": {"7": 1}`
	old := []byte(`{"smeshery":{"strict-from":7}}`)
	_, _, err := Resolve(Input{File: old})
	require.ErrorContains(t, err, advice)
	_, _, err = Resolve(Input{Optional: true, Environ: []string{"SMESHERY_STRICT_FROM=7"}})
	require.ErrorContains(t, err, advice)
	_, err = resolve(t, `{}`).Resume(old, mainnetEpoch(5))
	require.ErrorContains(t, err, advice)
}
