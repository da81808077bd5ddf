package monitoring

import (
	"slices"
	"strconv"
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"

	"github.com/smeshery/smeshery/internal/domain/problems"
)

// statusEntry has the problems and the notices of a node's status, each with its cause. It has a problem at once, while
// the metrics of the alerts wait for the delay of that problem.
const statusEntry = "smeshery_api_gateway_status_entry"

// healthLevel is a state of a node on the overview.
type healthLevel struct {
	text, color string
	// nodes has a series for each node to which the level applies.
	nodes string
}

// healthLevels returns the levels from the best to the worst. A node is at the worst level that applies to it.
func healthLevels() []healthLevel {
	silentGateway := statusAge + " >= " + maxStatusAge
	downGateway := "up == 0 and" + sameProcess + lastWithin(memory, statusAge)
	behind := behindClock(appliedLayer()) + " > " + strconv.Itoa(problems.AppliedLag)
	return []healthLevel{
		{"All is well", green, scrapedNodes()},
		{"Not ready", yellow, firstOf(statusEntry, synced()+" == 0", behind)},
		{"Warning", orange, firstOf(withSeverity(problems.Warning), silentGateway, downGateway)},
		{"Critical", red, withSeverity(problems.Critical)},
		{"Gateway silent", red, uncheckedNodes()},
		{"Not scraped", red, missingNodes(memory)},
	}
}

// health returns the index of each node's level.
func health() string {
	var worstFirst []string
	for index, level := range slices.Backward(healthLevels()) {
		worstFirst = append(worstFirst, strconv.Itoa(index)+" * "+nodesWith(level.nodes))
	}
	return firstOf(worstFirst...)
}

func healthScale() scale {
	var steps []dashboard.Threshold
	var texts []string
	for index, level := range healthLevels() {
		steps = append(steps, step(float64(index), level.color))
		texts = append(texts, level.text)
	}
	return colored(red, steps...).naming(texts...)
}

// withSeverity returns the problems with a severity, whoever has found them.
func withSeverity(severity problems.Severity) string {
	matcher := `severity="` + string(severity) + `"`
	return firstOf(statusEntry+"{"+matcher+"}", alerting(matcher))
}

// alerting returns the problems that are alerts, and that satisfy a matcher.
func alerting(matcher string) string {
	var names []string
	for _, e := range external {
		if e.Name != nothingScraped { // it belongs to no node
			names = append(names, e.Name)
		}
	}
	return firstOf(
		problems.NodeMetric+"{"+matcher+"}",
		problems.ProcessMetric+"{"+matcher+"}",
		"ALERTS{"+ourAlerts+`, alertstate="firing", alertname=~"`+strings.Join(names, "|")+`", `+matcher+"}",
	)
}

// listed returns the problems that satisfy a matcher for the label cause. If the status has a problem, the status
// decides on its cause, because a process does not know the causes of its own problems.
func listed(matcher string) string {
	notInStatus := alerting(matcher) + " unless on (network, problem) " + statusEntry
	return firstOf(statusEntry+"{"+matcher+"}", notInStatus)
}

// causes returns 1 for each problem that no other problem explains.
func causes() string { return nodesWith(listed(`cause=""`), "problem", "severity") }

// consequences returns 1 for each problem that another problem explains.
func consequences() string { return nodesWith(listed(`cause!=""`), "problem", "cause") }
