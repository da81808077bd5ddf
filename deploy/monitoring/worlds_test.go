package monitoring_test

import (
	"fmt"
	"hash/crc32"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/deploy/monitoring"
	"github.com/smeshery/smeshery/deploy/monitoring/inventory"
	"github.com/smeshery/smeshery/deploy/monitoring/monitoringtest"
)

// A world is a Prometheus with made-up processes. Its time is divided into draws. In each draw, each series has another
// value, or another rate if it is a counter.
const (
	draws          = 12
	minutesPerDraw = 4
	// From this draw on, a node can be without leaders.
	firstDrawOfLeaders = 8
)

var worldStart = time.Unix(1_700_006_400, 0)

// leadership has the metrics that are 0 in a standby.
var leadership = []string{"smeshery_consensus_leading", "smeshery_state_serving", "smeshery_gossip_lease_held"}

// atEachDraw returns a view with a step at the end of each draw.
func atEachDraw(nodes string) monitoringtest.View {
	const step = minutesPerDraw * time.Minute
	const withinDraw = step - time.Minute
	first := worldStart.Add(withinDraw)
	return monitoringtest.View{
		Nodes: nodes, From: first, To: first.Add((draws - 1) * step), Step: step,
		RateInterval: withinDraw, Range: withinDraw,
	}
}

// template is a series without the labels of its target.
type template struct {
	metric    string
	labels    []string
	isCounter bool
	isYesOrNo bool
	// share is the part of a histogram's observations that the series counts; 1 for other series.
	share float64
}

// templatesFor returns series of each metric that a query reads, with all label values that a query asks for. So a new
// panel or rule needs no new test data.
func templatesFor(t *testing.T, queries []monitoringtest.Query) (all []template) {
	known := make(map[string]inventory.Metric)
	for _, m := range everyMetric(t) {
		known[m.Name] = m
	}
	var exprs []string
	for _, q := range queries {
		exprs = append(exprs, q.Expr)
	}
	text := strings.Join(exprs, "\n")
	for _, name := range slices.Compact(slices.Sorted(slices.Values(monitoring.Metrics(text)))) {
		histogram, isBucket := strings.CutSuffix(name, "_bucket")
		m := known[strings.TrimSuffix(histogram, "_count")]
		isCounter := m.Type == "histogram" || strings.HasSuffix(name, "_total")
		for _, labels := range combinations(labelValues(text, name, m.Labels)) {
			series := template{name, labels, isCounter, isYesOrNo(m.Help), 1}
			if !isBucket {
				all = append(all, series)
				continue
			}
			for bound, share := range map[string]float64{"1": 0.5, "10": 0.99, "+Inf": 1} {
				series.labels = append(slices.Clone(labels), `le="`+bound+`"`)
				series.share = share
				all = append(all, series)
			}
		}
	}
	return all
}

var matcher = regexp.MustCompile(`(\w+)[=!~]+"([^"]*)"`)

// labelValues returns the values that queries name for each label of a metric, and one value that they do not name.
func labelValues(queries, metric string, labels []string) map[string][]string {
	values := make(map[string][]string)
	for _, label := range labels {
		values[label] = nil
	}
	for _, matchers := range submatches(`\b`+metric+`\{([^}]*)\}`, []byte(queries)) {
		for _, m := range matcher.FindAllStringSubmatch(matchers, -1) {
			values[m[1]] = append(values[m[1]], strings.Split(m[2], "|")...)
		}
	}
	delete(values, "network")
	for label, named := range values {
		values[label] = slices.Compact(slices.Sorted(slices.Values(append(named, "other"))))
	}
	return values
}

func combinations(values map[string][]string) [][]string {
	all := [][]string{nil}
	for _, label := range slices.Sorted(maps.Keys(values)) {
		var longer [][]string
		for _, labels := range all {
			for _, value := range values[label] {
				longer = append(longer, append(slices.Clone(labels), fmt.Sprintf("%s=%q", label, value)))
			}
		}
		all = longer
	}
	return all
}

// process is a target of Prometheus.
type process struct {
	// target has the labels that Prometheus adds.
	target string
	// node is the value of the label node_id.
	node string
	// value returns a value or a rate, and false if the process has no such series in that minute.
	value func(series *template, minute int) (float64, bool)
}

// nodeProcess returns a whole node. Two nodes with opposite polarities are opposites in some draws, and are drawn at
// random in the others. Either node is thus the sick one, whichever values are bad for a panel.
func nodeProcess(name, target string, polarity int) process {
	return process{target, name, func(series *template, minute int) (float64, bool) {
		draw := minute / minutesPerDraw
		opposite := float64((draw + polarity) % 2)
		random := crc32.ChecksumIEEE(fmt.Append(nil, draw*draw*polarity, name, series.metric, series.labels, draw))
		isLeadership := slices.Contains(leadership, series.metric)
		switch {
		case isLeadership && draw < firstDrawOfLeaders:
			return 1, true
		case isLeadership || draw < 2:
			return opposite, true
		case series.isYesOrNo:
			return float64(random % 7 % 2), true
		default:
			return []float64{0, 1, 2, 20, 900}[random%5], true
		}
	}}
}

// diesAfterFirstDraw returns a process that is no longer scraped.
func diesAfterFirstDraw(p process) process {
	alive := p.value
	p.value = func(series *template, minute int) (float64, bool) {
		value, _ := alive(series, minute)
		return value, minute < minutesPerDraw
	}
	return p
}

// standby returns a replica of the services that have a leader. It exports 0 for everything but its database.
func standby(target string) process {
	ofLeader := regexp.MustCompile(`^smeshery_(consensus|state|gossip|poet)_`)
	return process{target: target, value: func(series *template, _ int) (float64, bool) {
		return 0, ofLeader.MatchString(series.metric) && !strings.Contains(series.metric, "_database_")
	}}
}

// otherProgram returns another program. It has each metric that is not ours by its name, and alerts with the names of
// ours. It restarts each minute, and is down half of the time.
func otherProgram(target string) process {
	return process{target: target, value: func(series *template, minute int) (float64, bool) {
		isOurs := strings.HasPrefix(series.metric, "smeshery_") || slices.Contains(series.labels, `part_of="smeshery"`)
		return float64(minute / 3 % 2 * minute), !isOurs
	}}
}

// write adds the samples of a series.
func (p process) write(samples *strings.Builder, series *template) {
	labels := slices.DeleteFunc(slices.Clone(series.labels), func(l string) bool { return strings.HasSuffix(l, `=""`) })
	all := strings.Join(append(labels, p.target), ",")
	all = strings.Replace(all, `node_id="other"`, `node_id="`+p.node+`"`, 1)
	unbucketed := *series
	unbucketed.labels = slices.DeleteFunc(labels, func(l string) bool { return strings.HasPrefix(l, "le=") })
	var total float64
	for minute := range draws * minutesPerDraw {
		value, exists := p.value(&unbucketed, minute)
		if series.isCounter {
			total += 60 * value * series.share
			value = total
		}
		if exists {
			fmt.Fprintf(samples, "%s{%s} %g %d\n", series.metric, all, value, worldStart.Unix()+int64(60*minute))
		}
	}
}

type world struct{ *monitoringtest.Server }

func newWorld(t *testing.T, templates []template, processes ...process) world {
	var samples strings.Builder
	for _, p := range processes {
		for i := range templates {
			p.write(&samples, &templates[i])
		}
	}
	return worldWith(t, samples.String())
}

func worldWith(t *testing.T, samples string) world {
	server, err := monitoringtest.StartWithSamples(t.Context(), t.TempDir(), samples)
	require.NoError(t, err)
	t.Cleanup(server.Stop)
	return world{server}
}

type result = map[monitoringtest.Point]float64

// evaluate returns the result of a query in each draw. nodes is the selection of the dashboard.
func (w world) evaluate(t *testing.T, q *monitoringtest.Query, nodes string) result {
	values, err := monitoringtest.Evaluate(t.Context(), w.URL, q.Expr, atEachDraw(nodes))
	require.NoError(t, err, "%s: %s", q.Where, q.Expr)
	return values
}
