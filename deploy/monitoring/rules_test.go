package monitoring_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v4"

	"github.com/smeshery/smeshery/deploy/monitoring"
	"github.com/smeshery/smeshery/deploy/monitoring/monitoringtest"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

func TestRules_PassPromtool(t *testing.T) {
	needs.Programs(t, "promtool")
	out, err := monitoringtest.Promtool(t.Context(), "check", "rules", "rules/smeshery.rules.yml")
	require.NoError(t, err, out)
	require.Contains(t, out, "SUCCESS")
}

func TestRules_PassTheirTests(t *testing.T) {
	needs.Programs(t, "promtool")
	cases, err := filepath.Glob("rules/*.test.yml")
	require.NoError(t, err)
	require.NotEmpty(t, cases)
	for _, name := range cases {
		out, err := monitoringtest.Promtool(t.Context(), "test", "rules", name)
		require.NoError(t, err, out)
	}
}

func TestRules_AllHaveATestWithMainnetsTimes(t *testing.T) {
	cases, err := os.ReadFile("rules/smeshery.mainnet.test.yml")
	require.NoError(t, err)
	firing := submatches(`labels: '\{alertname="(\w+)"\}', value: 1`, cases)
	for _, a := range monitoring.Alerts() {
		require.Contains(t, firing, a.Name, "add its healthy series and a fault to rules/smeshery.mainnet.test.yml")
	}
}

func TestRules_LinkToTheSite(t *testing.T) {
	site, err := os.ReadFile("../../mkdocs.yml")
	require.NoError(t, err)
	runbook := submatches(`(?m)^site_url: (.+)$`, site)[0] + "reference/problems/"
	require.FileExists(t, "../../docs/reference/problems.md")
	for _, a := range monitoring.Alerts() {
		require.True(t, strings.HasPrefix(a.Annotations.RunbookURL, runbook+"#"), a.Name)
		require.NotEmpty(t, a.Annotations.Description, a.Name)
	}
}

type object = map[string]any

func TestRules_DescribeEachProblem(t *testing.T) {
	needs.Programs(t, "promtool")
	var checks []object
	var input []object
	for alert, metric := range map[string]string{
		"NodeProblem": problems.NodeMetric, "ProcessProblem": problems.ProcessMetric,
	} {
		var expected []object
		for _, p := range problems.All() {
			series := fmt.Sprintf("%s{problem=%q, severity=%q}", metric, p.Name, p.Severity)
			input = append(input, object{"series": series, "values": "1"})
			expected = append(expected, object{
				"exp_labels": object{"part_of": "smeshery", "problem": p.Name, "severity": p.Severity},
				"exp_annotations": object{
					"summary":     p.Name,
					"description": p.Meaning,
					"runbook_url": monitoring.RunbookURL + "#" + strings.ToLower(p.Name),
				},
			})
		}
		checks = append(checks, object{"eval_time": "0s", "alertname": alert, "exp_alerts": expected})
	}
	rules, err := filepath.Abs("rules/smeshery.rules.yml")
	require.NoError(t, err)
	text, err := yaml.Marshal(object{
		"rule_files": []string{rules},
		"tests":      []object{{"interval": "1m", "input_series": input, "alert_rule_test": checks}},
	})
	require.NoError(t, err)
	file := filepath.Join(t.TempDir(), "test.yml")
	require.NoError(t, os.WriteFile(file, text, 0o600))
	out, err := monitoringtest.Promtool(t.Context(), "test", "rules", file)
	require.NoError(t, err, out)
}
