package monitoring_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// grafanaLibraries is where scripts/grafana-libraries installs them.
const grafanaLibraries = "../../.build/grafana/node_modules"

// faultsInGrafana returns the fault of each panel, which is empty for a panel without one.
func (w world) faultsInGrafana(t *testing.T, panels []*dashboard.Panel) (faults []string) {
	input, err := json.Marshal(panels)
	require.NoError(t, err)
	now := strconv.FormatInt(atEachDraw("").To.Unix(), 10)
	node := exec.CommandContext(t.Context(), "node", "testdata/panels.cjs", w.URL, now)
	node.Env = append(os.Environ(), "NODE_PATH="+grafanaLibraries)
	node.Stdin = bytes.NewReader(input)
	node.Stderr = t.Output()
	output, err := node.Output()
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(output, &faults), "%s", output)
	require.Len(t, faults, len(panels))
	return faults
}

func TestPanels_EvaluateInGrafana(t *testing.T) {
	needs.Programs(t, "prometheus", "promtool", "node")
	if _, err := os.Stat(grafanaLibraries); err != nil {
		needs.Missing(t, "the libraries that scripts/grafana-libraries installs")
	}
	queries := panelQueries(t)
	w := newWorld(t, templatesFor(t, queries),
		nodeProcess("a", `network="a",job="smeshery",instance="local"`, 0),
		nodeProcess("b", `network="b",job="smeshery",instance="local"`, 1))
	var panels []*dashboard.Panel
	for _, q := range queries {
		panels = append(panels, q.Panel)
	}
	panels = slices.Compact(panels)
	for i, fault := range w.faultsInGrafana(t, panels) {
		assert.Empty(t, fault, *panels[i].Title)
	}

	t.Run("planted mistakes", func(t *testing.T) {
		graph := panelQuery(t, "Network / Layers").Panel
		graph.FieldConfig.Defaults.Unit = new("furlongs")
		table := panelQuery(t, "Overview / PoST data disks").Panel
		table.FieldConfig.Overrides[0].Matcher.Options = "misspelled"
		faults := w.faultsInGrafana(t, []*dashboard.Panel{graph, table})
		require.Contains(t, faults[0], "unknown unit")
		require.Contains(t, faults[1], "wrong columns")
	})
}

func TestGraphs_HaveNoLineForEachIdleQueueOrDisk(t *testing.T) {
	needs.Programs(t, "prometheus", "promtool")
	const many, readable = 120, 20
	queries := panelQueries(t)
	var templates []template
	for _, series := range templatesFor(t, queries) {
		existsWhileIdle := strings.Contains(series.metric, "_bus_queue_") || strings.Contains(series.metric, "_disk_")
		if !existsWhileIdle {
			continue
		}
		for i := range many {
			series.labels = []string{fmt.Sprintf(`subject="%d",disk="%[1]d"`, i)}
			templates = append(templates, series)
		}
	}
	idle := process{target: `network="a"`, value: func(*template, int) (float64, bool) { return 0, true }}
	w := newWorld(t, templates, idle)
	lines := make(map[string]int)
	for _, q := range queries {
		if q.Panel.Type == "timeseries" {
			lines[q.Where] += len(w.evaluate(t, &q, ".*")) / draws
		}
	}
	require.Positive(t, slices.Max(slices.Collect(maps.Values(lines))))
	for where, count := range lines {
		assert.LessOrEqual(t, count, readable, where)
	}
}
