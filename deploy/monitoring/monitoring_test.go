package monitoring_test

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	grafana "github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/deploy/monitoring"
	"github.com/smeshery/smeshery/deploy/monitoring/check"
	"github.com/smeshery/smeshery/internal/platform/problems"
)

func TestFiles_AreCurrent(t *testing.T) {
	files, err := monitoring.Files()
	require.NoError(t, err)
	for name, want := range files {
		have, err := os.ReadFile(filepath.FromSlash(name))
		require.NoError(t, err)
		require.True(t, bytes.Equal(want, have), "%s is outdated: run make generate", name)
	}
	old, err := filepath.Glob("dashboards/*.json")
	require.NoError(t, err)
	for _, name := range old {
		require.Contains(t, files, filepath.ToSlash(name), "%s is not generated any more", name)
	}
}

// described records the names of all metrics that are registered, including those without any
// series yet.
type described struct {
	prometheus.Registerer
	names map[string][]string // with their labels
}

var fqName = regexp.MustCompile(`fqName: "([^"]+)".*variableLabels: \{(.*)\}\}`)

func (d *described) Register(c prometheus.Collector) error {
	ch := make(chan *prometheus.Desc)
	go func() {
		c.Describe(ch)
		close(ch)
	}()
	for desc := range ch {
		m := fqName.FindStringSubmatch(desc.String())
		d.names[m[1]] = strings.Split(m[2], ",")
	}
	return d.Registerer.Register(c)
}

func (d *described) MustRegister(all ...prometheus.Collector) {
	for _, c := range all {
		if err := d.Register(c); err != nil {
			panic(err)
		}
	}
}

func TestMetrics_Exist(t *testing.T) {
	known := everyMetric(t)
	exists := func(name string) bool {
		for _, suffix := range []string{"", "_bucket", "_count", "_sum"} {
			if base, ok := strings.CutSuffix(name, suffix); ok && known[base] != nil {
				return true
			}
		}
		return name == monitoring.OperatorResources // of another module, which tests it
	}
	require.True(t, exists("smeshery_state_applied_layer"))
	require.False(t, exists("smeshery_state_no_such_thing"))
	all, err := monitoring.Dashboards()
	require.NoError(t, err)
	for where, expr := range monitoring.Queries(all) {
		require.NotEmpty(t, monitoring.Metrics(expr), where)
		for _, name := range monitoring.Metrics(expr) {
			require.True(t, exists(name), "%s: no metric %s", where, name)
		}
	}
	for _, a := range monitoring.Alerts() {
		for _, name := range monitoring.Metrics(a.Expr) {
			require.True(t, exists(name), "%s: no metric %s", a.Name, name)
		}
	}
}

// queried records the queries of checks.
type queried []problems.Query

func (all *queried) Value(q problems.Query) problems.Values {
	*all = append(*all, q)
	return nil
}

func (all *queried) Rise(q problems.Query, _ time.Duration) problems.Values { return all.Value(q) }

// A check of a metric or a label that was renamed would never find its problem.
func TestChecks_ReadMetricsThatExist(t *testing.T) {
	var all queried
	for _, g := range problems.Catalogue() {
		for _, p := range g.Problems {
			if p.Check != nil {
				p.Check(&all)
			}
		}
	}
	for _, q := range all {
		found := false
		for name, labels := range everyMetric(t) {
			if _, ok := q.Selects(name); ok {
				found = true
				require.Subset(t, append(labels, ""), append(strings.Split(q.By, ","), q.Label), name)
			}
		}
		require.True(t, found, "no metric %s", q.Metric)
	}
}

func TestMetrics_HavePrefixOfService(t *testing.T) {
	pattern := regexp.MustCompile(
		`^(smeshery_(activation|api_gateway|build|consensus|gossip|poet|post_worker|process|state)_|go_|process_)`)
	for name := range everyMetric(t) {
		require.Regexp(t, pattern, name)
	}
}

func TestRunbook_HasEntryForEachAlert(t *testing.T) {
	runbook := monitoring.Runbook()
	entries := submatches(`(?m)^### (\S+)$`, runbook)
	require.Len(t, unique(entries), len(entries))
	require.Contains(t, entries, "NoBlocks")
	for _, a := range monitoring.Alerts() {
		if a.Severity != "" { // the others are for the problems of the catalogue
			require.Contains(t, entries, a.Name)
		}
	}
	for _, part := range []string{"Meaning", "Diagnosis", "Resolution"} {
		require.Len(t, submatches(`(?m)^- \*\*`+part+`:\*\* (\S.*)$`, runbook), len(entries))
	}
}

func submatches(pattern string, in []byte) (out []string) {
	for _, m := range regexp.MustCompile(pattern).FindAllSubmatch(in, -1) {
		out = append(out, string(m[1]))
	}
	return out
}

func unique(list []string) map[string]bool {
	out := make(map[string]bool)
	for _, s := range list {
		out[s] = true
	}
	return out
}

// The files have only fields of Grafana's schema. The SDK places panels, but lets a wide one exceed its line.
func TestDashboards_AreImportable(t *testing.T) {
	cog.NewRuntime().RegisterDataqueryVariant(grafana.VariantConfig())
	cog.NewRuntime().RegisterPanelcfgVariant(stat.VariantConfig())
	cog.NewRuntime().RegisterPanelcfgVariant(timeseries.VariantConfig())
	files, err := filepath.Glob("dashboards/*.json")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, name := range files {
		raw, err := os.ReadFile(name)
		require.NoError(t, err)
		var board dashboard.Dashboard
		require.NoError(t, board.UnmarshalJSONStrict(raw), name)
		require.NoError(t, board.Validate(), name)
		for _, p := range board.Panels {
			if p.Panel != nil {
				require.LessOrEqual(t, p.Panel.GridPos.X+p.Panel.GridPos.W, uint32(24), *p.Panel.Title)
				require.NotEmpty(t, p.Panel.Targets, *p.Panel.Title)
			}
		}
	}
}

func TestNarrow(t *testing.T) {
	for in, want := range map[string]string{
		`max(smeshery_a_b)`:                 `max(smeshery_a_b{network=~"$network"})`,
		`rate(smeshery_a_total{x="y"}[5m])`: `rate(smeshery_a_total{network=~"$network", x="y"}[5m])`,
		`go_goroutines / process_max_fds`: `go_goroutines{network=~"$network"} / ` +
			`process_max_fds{network=~"$network"}`,
		`label_replace(x, "s", "a", "", "")`: `label_replace(x, "s", "a", "", "")`,
	} {
		require.Equal(t, want, monitoring.Narrow(in))
	}
}

func TestRules_PassPromtool(t *testing.T) {
	out, err := check.Promtool(t.Context(), "check", "rules", "rules/smeshery.rules.yml")
	require.NoError(t, err, out)
	require.Contains(t, out, "SUCCESS")
}

func TestRules_PassTheirTests(t *testing.T) {
	cases, err := filepath.Glob("rules/*.test.yml")
	require.NoError(t, err)
	require.NotEmpty(t, cases)
	for _, name := range cases {
		out, err := check.Promtool(t.Context(), "test", "rules", name)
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
