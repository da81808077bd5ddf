package monitoring_test

import (
	"bytes"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	grafana "github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
	"github.com/grafana/grafana-foundation-sdk/go/table"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/deploy/monitoring"
	"github.com/smeshery/smeshery/deploy/monitoring/inventory"
	"github.com/smeshery/smeshery/deploy/monitoring/monitoringtest"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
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

var metrics []inventory.Metric

// everyMetric runs the services once for all tests.
func everyMetric(t *testing.T) []inventory.Metric {
	if metrics == nil {
		var err error
		metrics, err = inventory.List(t.Context(), storetest.URL(t, node.Schemas()...), t.TempDir())
		require.NoError(t, err)
	}
	return metrics
}

func TestMetrics_Exist(t *testing.T) {
	// The operator is another module, which tests its metric. The other two are Prometheus's own.
	known := map[string]bool{monitoring.OperatorResources: true, "up": true, "ALERTS": true}
	known[monitoring.VolumeAvailable] = true
	known[monitoring.VolumeCapacity] = true
	known[monitoring.LastFullBackup] = true
	known[monitoring.LastArchivedWAL] = true
	for _, m := range everyMetric(t) {
		known[m.Name] = true
	}
	families, err := telemetry.NewProcessRegistry("version", "commit").Gather()
	require.NoError(t, err)
	for _, f := range families {
		known[f.GetName()] = true
	}
	exists := func(name string) bool {
		for _, suffix := range []string{"", "_bucket", "_count", "_sum"} {
			if base, ok := strings.CutSuffix(name, suffix); ok && known[base] {
				return true
			}
		}
		return false
	}
	require.True(t, exists("smeshery_state_applied_layer"))
	require.False(t, exists("smeshery_state_no_such_thing"))
	for _, q := range append(panelQueries(t), ruleQueries()...) {
		require.NotEmpty(t, monitoring.Metrics(q.Expr), q.Where)
		for _, name := range monitoring.Metrics(q.Expr) {
			require.True(t, exists(name), "%s: no metric %s", q.Where, name)
		}
	}
}

func panelQueries(t *testing.T) []monitoringtest.Query {
	all, err := monitoringtest.Queries()
	require.NoError(t, err)
	return all
}

// ruleQueries returns the expressions of the alerts, as queries without a panel.
func ruleQueries() (all []monitoringtest.Query) {
	for _, a := range monitoring.Alerts() {
		all = append(all, monitoringtest.Query{Where: a.Name, Dataquery: grafana.Dataquery{Expr: a.Expr}})
	}
	return all
}

func TestMetrics_HavePrefixOfService(t *testing.T) {
	unused := make(map[string]bool)
	prefixes := []string{"smeshery_(build|process|gpu_worker)_", "certifier_", "spacemesh_"}
	for _, service := range node.Services() {
		prefix := "smeshery_" + strings.ReplaceAll(service, "-", "_") + "_"
		prefixes, unused[prefix] = append(prefixes, prefix), true
	}
	pattern := regexp.MustCompile("^(" + strings.Join(prefixes, "|") + ")")
	for _, m := range everyMetric(t) {
		require.Regexp(t, pattern, m.Name)
		require.NotEmpty(t, m.Help, m.Name)
		delete(unused, pattern.FindString(m.Name))
	}
	require.Empty(t, unused, "package inventory must run every service")
}

// The file has one series of each of these metrics, as go-spacemesh 1.7 served it.
func TestMetrics_AreThoseOfGoSpacemesh(t *testing.T) {
	raw, err := os.ReadFile("testdata/go-spacemesh.prom")
	require.NoError(t, err)
	families, err := new(expfmt.NewTextParser(model.LegacyValidation)).TextToMetricFamilies(bytes.NewReader(raw))
	require.NoError(t, err)
	for _, m := range everyMetric(t) {
		if !strings.HasPrefix(m.Name, "spacemesh_") {
			continue
		}
		f := families[m.Name]
		require.NotNil(t, f, "go-spacemesh has no metric %s", m.Name)
		delete(families, m.Name)
		var labels []string
		var buckets []float64
		for _, l := range f.GetMetric()[0].GetLabel() {
			labels = append(labels, l.GetName())
		}
		for _, b := range f.GetMetric()[0].GetHistogram().GetBucket() {
			if !math.IsInf(b.GetUpperBound(), 1) {
				buckets = append(buckets, b.GetUpperBound())
			}
		}
		require.Equal(t, strings.ToLower(f.GetType().String()), m.Type, m.Name)
		require.ElementsMatch(t, labels, m.Labels, m.Name)
		require.Equal(t, buckets, m.Buckets, m.Name)
	}
	require.Empty(t, families, "these are not exported")
}

func TestProblems_HaveOneCompleteEntry(t *testing.T) {
	seen := make(map[string]bool)
	for _, g := range append(problems.Catalogue(), monitoring.External()) {
		for _, p := range g.Problems {
			require.False(t, seen[p.Name], p.Name)
			seen[p.Name] = true
			require.NotContains(t, []string{p.Meaning, p.Diagnosis, p.Resolution}, "", p.Name)
		}
	}
}

func submatches(pattern string, in []byte) (out []string) {
	for _, m := range regexp.MustCompile(pattern).FindAllSubmatch(in, -1) {
		out = append(out, string(m[1]))
	}
	return out
}

// The files have only fields of Grafana's schema. The SDK places panels, but lets a wide one exceed its line.
func TestDashboards_AreImportable(t *testing.T) {
	cog.NewRuntime().RegisterDataqueryVariant(grafana.VariantConfig())
	cog.NewRuntime().RegisterPanelcfgVariant(stat.VariantConfig())
	cog.NewRuntime().RegisterPanelcfgVariant(table.VariantConfig())
	cog.NewRuntime().RegisterPanelcfgVariant(timeseries.VariantConfig())
	files, err := filepath.Glob("dashboards/*.json")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, name := range files {
		raw, err := os.ReadFile(name)
		require.NoError(t, err)
		var board dashboard.Dashboard
		require.Empty(t, board.UnmarshalJSONStrict(raw), name) // a list of errors, which is never nil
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
		`label_replace(up, "s", "a", "", "")`: `label_replace(up{network=~"$network"}, "s", "a", "", "")`,
		`sum by (a) (x) or on (b) y[$__range]`: `sum by (a) (x{network=~"$network"}) or on (b) ` +
			`y{network=~"$network"}[$__range]`,
	} {
		require.Equal(t, want, monitoring.Narrow(in))
	}
}
