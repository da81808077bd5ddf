package monitoring_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/deploy/monitoring/monitoringtest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// Some panels, by their dashboards and titles.
const (
	health       = "Overview / Health"
	synced       = "Network / Synced"
	layersBehind = "Network / Layers behind"
	leaders      = "Consensus / Leaders"
)

// panelQuery returns the first query of a panel.
func panelQuery(t *testing.T, where string) monitoringtest.Query {
	for _, q := range panelQueries(t) {
		if q.Where == "Smeshery / "+where {
			return q
		}
	}
	require.FailNow(t, "no such panel", where)
	return monitoringtest.Query{}
}

// exporter is a process with constant series, which are written as "metric{labels} value".
type exporter struct {
	node, instance string
	// series replace those of a healthy node that have the same metric. A series without a value removes it.
	series []string
	// gone is set if the process is no longer scraped, and down if it is still a target then.
	gone, down bool
}

func (e exporter) write(samples *strings.Builder) {
	all := map[string]string{
		"up": "1", "smeshery_build_info": "1", "smeshery_api_gateway_status_age_seconds": "5",
		"smeshery_consensus_leading": "1", "smeshery_consensus_synced": "1", "smeshery_consensus_clock_layer": "1000",
		"smeshery_state_serving": "1", "smeshery_state_applied_layer": "1000",
	}
	for _, series := range e.series {
		name, value, _ := strings.Cut(series, " ")
		all[name] = value
	}
	target := fmt.Sprintf(`job="smeshery",instance=%q`, e.instance)
	if e.node != "" {
		target += fmt.Sprintf(",network=%q", e.node)
	}
	for name, value := range all {
		metric, labels, hasLabels := strings.Cut(name, "{")
		labels = "," + labels
		if !hasLabels {
			labels = "}"
		}
		for minute := range draws * minutesPerDraw {
			ended := e.gone && minute >= minutesPerDraw
			if ended && e.down && metric == "up" {
				value = "0"
			} else if ended || value == "" {
				break
			}
			fmt.Fprintf(samples, "%s{%s%s %s %d\n", metric, target, labels, value, worldStart.Unix()+int64(60*minute))
		}
	}
}

func with(node string, series ...string) exporter {
	return exporter{node: node, instance: "first", series: series}
}

func second(e exporter) exporter {
	e.instance = "second"
	return e
}

func id(node string) string { return `smeshery_api_gateway_node_info{node_id="` + node + `"} 1` }

func entry(labels string) string { return "smeshery_api_gateway_status_entry{" + labels + "} 1" }

func fleet(t *testing.T) world {
	const age = "smeshery_api_gateway_status_age_seconds"
	behind := []string{"smeshery_consensus_synced 0", "smeshery_state_applied_layer 100"}
	standsBy := []string{
		"smeshery_consensus_leading 0", "smeshery_consensus_synced 0",
		"smeshery_state_serving 0", "smeshery_state_applied_layer 0",
	}
	exporters := []exporter{
		with("healthy"),
		with("behind", behind...),
		with("replicated"), second(with("replicated", standsBy...)),
		with("leaderless", "smeshery_consensus_leading 0"),
		with("two-leaders", id("t")), second(with("two-leaders", id("t"))),
		with("starting", entry(`problem="Starting",severity="notice"`)),
		with("warned", `smeshery_process_problem{problem="Slow",severity="warning"} 1`),
		with("broken",
			entry(`problem="Cause",severity="critical"`), entry(`problem="Effect",severity="warning",cause="Cause"`),
			`smeshery_process_problem{problem="Effect",severity="warning"} 1`,
			`smeshery_process_problem{problem="Unreported",severity="warning"} 1`),
		with("alerted", `ALERTS{part_of="smeshery",alertstate="firing",alertname="OperatorMissing",`+
			`problem="OperatorMissing",severity="critical"} 1`),
		with("hung", age+" 600"),
		with("never-ready", age+" +Inf"),
		with("no-gateway", age),
		{node: "gone", instance: "first", gone: true},
		{node: "old-name", instance: "first", gone: true, series: []string{id("r")}}, with("new-name", id("r")),
		with("shared", id("s1")), second(with("shared", id("s2"))),
		with("shared-hung", id("h1")), second(with("shared-hung", id("h2"), age+" 600")),
		with("shared-down"), {node: "shared-down", instance: "second", gone: true, down: true},
		with(""), second(with("", behind...)),
	}
	var samples strings.Builder
	for _, e := range exporters {
		e.write(&samples)
	}
	return worldWith(t, samples.String())
}

// shown returns the color and the text of a panel's one tile, at the end of a world's time.
func (w world) shown(t *testing.T, where, nodes string) string {
	q := panelQuery(t, where)
	value := inDraw(w.evaluate(t, &q, nodes), draws-1)
	text := strconv.FormatFloat(value, 'g', -1, 64)
	for _, mapping := range mappingsOf(&q) {
		if mapped, ok := mapping.ValueMap.Options[text]; ok {
			text = *mapped.Text
		}
	}
	return thresholdsOfTiles(q.Panel).color(value) + " " + text
}

// rows returns the labels of a panel's rows or tiles at the end of a world's time.
func (w world) rows(t *testing.T, where, nodes string) (rows []string) {
	q := panelQuery(t, where)
	for point := range w.evaluate(t, &q, nodes) {
		if point.Step == draws-1 {
			rows = append(rows, point.Labels)
		}
	}
	return rows
}

func TestDashboards_ShowTheStateOfAFleet(t *testing.T) {
	needs.Programs(t, "prometheus", "promtool")
	w := fleet(t)
	for _, c := range []struct{ panel, nodes, shown string }{
		{health, "healthy", "green All is well"},
		{health, "replicated", "green All is well"},
		{health, "new-name", "green All is well"},
		{health, "starting", "yellow Not ready"},
		{health, "behind", "yellow Not ready"},
		{health, "leaderless", "yellow Not ready"},
		{health, "", "yellow Not ready"},
		{health, "warned", "orange Warning"},
		{health, "shared-down", "orange Warning"},
		{health, "broken", "red Critical"},
		{health, "alerted", "red Critical"},
		{health, "hung", "red Gateway silent"},
		{health, "never-ready", "red Gateway silent"},
		{health, "no-gateway", "red Gateway silent"},
		{health, "shared-hung", "red Gateway silent"},
		{health, "gone", "red Not scraped"},

		{synced, "healthy|replicated", "green Yes"},
		{synced, "healthy|behind", "red No"},
		{synced, "healthy|leaderless", "red No"},
		{synced, "healthy|gone", "red Unknown"},
		{synced, "", "red No"},
		{layersBehind, "healthy|replicated", "green 0"},
		{layersBehind, "healthy|behind", "red 900"},
		{layersBehind, "", "red 900"},
		{leaders, "healthy|replicated|shared", "green One"},
		{leaders, "healthy|two-leaders", "red 2"},
		{leaders, "leaderless|two-leaders", "red None"},
	} {
		assert.Equal(t, c.shown, w.shown(t, c.panel, c.nodes), "%s for the nodes %q", c.panel, c.nodes)
	}
	assert.Equal(t, []string{"map[network:new-name]"}, w.rows(t, health, "old-name|new-name"))
	assert.ElementsMatch(t, []string{
		"map[network:broken problem:Cause severity:critical]",
		"map[network:broken problem:Unreported severity:warning]",
		"map[network:alerted problem:OperatorMissing severity:critical]",
	}, w.rows(t, "Overview / Problems", "healthy|broken|alerted"))
	assert.Equal(t, []string{"map[cause:Cause network:broken problem:Effect]"},
		w.rows(t, "Overview / Consequences", ".*"))
}
