package monitoring_test

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v4"

	"github.com/smeshery/smeshery/deploy/monitoring"
	"github.com/smeshery/smeshery/deploy/monitoring/monitoringtest"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

const patience, tick = 30 * time.Second, 20 * time.Millisecond

type labels map[string]string

func (l labels) with(name, value string) labels {
	changed := maps.Clone(l)
	changed[name] = value
	return changed
}

// alertOf returns the labels that a rule gives to a problem of a node.
func alertOf(rule, node string, p *problems.Problem) labels {
	return labels{
		"alertname": rule, "part_of": "smeshery", "network": node, "problem": p.Name, "severity": string(p.Severity),
	}
}

func externalProblem(t *testing.T, name string) *problems.Problem {
	for _, p := range append(monitoring.External().Problems, problems.DatabaseDown) {
		if p.Name == name {
			return p
		}
	}
	require.FailNow(t, "no such problem", name)
	return nil
}

// alertmanager is a real Alertmanager with our configuration, and a receiver of its notifications.
type alertmanager struct {
	t   *testing.T
	url string

	mu sync.Mutex
	// sent has the label id of each alert that the receiver has got.
	sent map[string]bool
}

func startAlertmanager(t *testing.T) *alertmanager {
	a := &alertmanager{t: t, sent: make(map[string]bool)}
	receiver := httptest.NewServer(a)
	t.Cleanup(receiver.Close)
	files, err := monitoring.Files()
	require.NoError(t, err)
	var config object
	require.NoError(t, yaml.Unmarshal(files["alertmanager/alertmanager.yml"], &config))
	config["receivers"].([]any)[0].(object)["webhook_configs"] = []object{{"url": receiver.URL}}
	text, err := yaml.Marshal(config)
	require.NoError(t, err)
	server, err := monitoringtest.StartAlertmanager(t.Context(), t.TempDir(), text)
	require.NoError(t, err)
	t.Cleanup(server.Stop)
	a.url = server.URL + "/api/v2/alerts"
	return a
}

// ServeHTTP implements http.Handler.
func (a *alertmanager) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	var notification struct{ Alerts []struct{ Labels labels } }
	assert.NoError(a.t, json.NewDecoder(r.Body).Decode(&notification))
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, alert := range notification.Alerts {
		a.sent[alert.Labels["id"]] = true
	}
}

// firing is an alert that has been firing for some time. Alertmanager counts that time towards group_wait, so a test
// need not wait.
type firing struct {
	labels labels
	age    time.Duration
}

// longAgo is longer than each group_wait.
const longAgo = 24 * time.Hour

// fire posts alerts, by their ids.
func (a *alertmanager) fire(alerts map[string]firing) {
	var all []object
	for id, f := range alerts {
		all = append(all, object{"labels": f.labels.with("id", id), "startsAt": time.Now().Add(-f.age)})
	}
	body, err := json.Marshal(all)
	require.NoError(a.t, err)
	reply, err := http.Post(a.url, "application/json", bytes.NewReader(body))
	require.NoError(a.t, err)
	defer reply.Body.Close()
	require.Equal(a.t, http.StatusOK, reply.StatusCode)
}

// awaitSent waits until the receiver has got exactly these alerts.
func (a *alertmanager) awaitSent(ids map[string]bool) {
	require.EventuallyWithT(a.t, func(t *assert.CollectT) {
		a.mu.Lock()
		defer a.mu.Unlock()
		require.Equal(t, ids, a.sent)
	}, patience, tick)
}

// awaitInhibited waits until exactly the expected alerts are inhibited.
func (a *alertmanager) awaitInhibited(expected map[string]bool) {
	require.EventuallyWithT(a.t, func(t *assert.CollectT) {
		reply, err := http.Get(a.url)
		require.NoError(t, err)
		defer reply.Body.Close()
		var alerts []struct {
			Labels labels
			Status struct{ InhibitedBy []string }
		}
		require.NoError(t, json.NewDecoder(reply.Body).Decode(&alerts))
		require.Len(t, alerts, len(expected))
		for _, alert := range alerts {
			id := alert.Labels["id"]
			require.Equal(t, expected[id], len(alert.Status.InhibitedBy) > 0, "whether this is inhibited: %s", id)
		}
	}, patience, tick)
}

// expectations collects alerts, and whether each must be inhibited.
type expectations struct {
	alerts    map[string]firing
	inhibited map[string]bool
}

func newExpectations() expectations {
	return expectations{make(map[string]firing), make(map[string]bool)}
}

func (e expectations) add(id string, alert labels, inhibited bool) {
	e.alerts[id] = firing{labels: alert}
	e.inhibited[id] = inhibited
}

func (e expectations) check(t *testing.T) {
	a := startAlertmanager(t)
	a.fire(e.alerts)
	a.awaitInhibited(e.inhibited)
}

// explainedBy returns the problems that a cause explains.
func explainedBy(cause *problems.Problem) []*problems.Problem {
	return slices.DeleteFunc(problems.All(), func(p *problems.Problem) bool { return !cause.Explains(p) })
}

// eachPair calls a function for each cause and each of its consequences, with the name of a node of their own.
func eachPair(t *testing.T, do func(node string, cause, consequence *problems.Problem)) {
	pairs := 0
	for _, cause := range problems.All() {
		for _, consequence := range explainedBy(cause) {
			do(cause.Name+" causes "+consequence.Name, cause, consequence)
			pairs++
		}
	}
	require.NotZero(t, pairs)
}

func TestAlertmanager_ACauseInhibitsItsConsequences(t *testing.T) {
	needs.Programs(t, "prometheus-alertmanager")
	e := newExpectations()
	eachPair(t, func(node string, cause, consequence *problems.Problem) {
		e.add(node, alertOf("NodeProblem", node, cause), false)
		ofGateway := alertOf("NodeProblem", node, consequence)
		e.add(node+", folded by the status", ofGateway.with("cause", cause.Name), true)

		ofProcess := alertOf("ProcessProblem", node, consequence)
		e.add(node+", in a process", ofProcess, true)

		apart := node + ", but not by the status"
		silencesProcesses := cause == problems.NATSDown || cause == problems.DatabaseDown
		e.add(apart, alertOf("NodeProblem", apart, cause), false)
		e.add(apart+", in a process", ofProcess.with("network", apart), silencesProcesses)
	})
	e.check(t)
}

func TestAlertmanager_ACauseInhibitsNothingElse(t *testing.T) {
	needs.Programs(t, "prometheus-alertmanager")
	e := newExpectations()
	for _, cause := range problems.All() {
		consequences := explainedBy(cause)
		if len(consequences) == 0 {
			continue
		}
		node := cause.Name
		e.add(node, alertOf("ProcessProblem", node, cause), false)
		e.add(node+": a consequence with another reason", alertOf("NodeProblem", node, consequences[0]), false)
		unrelated := &problems.Problem{Name: "Unrelated", Severity: problems.Warning}
		e.add(node+": an unrelated problem", alertOf("ProcessProblem", node, unrelated), false)

		target := alertOf("ProcessProblem", node, consequences[0]).with("cause", cause.Name)
		e.add(node+": on another node", target.with("network", "not "+node), false)
		e.add(node+": in a PoET of the release", target.with("network_service", "poet-main"), false)
		e.add(node+": of another program", target.with("part_of", "other"), false)
		otherProgram := "beside " + node
		e.add(otherProgram, alertOf("NodeProblem", otherProgram, cause).with("part_of", "other"), false)
		e.add(otherProgram+": our alert", target.with("network", otherProgram), false)

		// Alertmanager learns of a cause in the background. This alert shows that it has.
		e.add(node+": its consequence", alertOf("NodeProblem", node, consequences[0]).with("cause", cause.Name), true)
	}
	e.check(t)
}

func TestAlertmanager_ExternalAlertsHaveTheirPlace(t *testing.T) {
	needs.Programs(t, "prometheus-alertmanager")
	for name, consequences := range map[string][]string{
		"NothingScraped":        {"NodeMissing", "NetworkServiceMissing", "OperatorMissing", "ProcessDown"},
		"NodeMissing":           {"NetworkServiceMissing", "OperatorMissing", "ProcessDown"},
		"GatewayMissing":        {"ProcessDown"},
		"NetworkServiceMissing": {"ProcessDown"},
		"DatabaseDown":          {"GatewayMissing"},
	} {
		t.Run(name, func(t *testing.T) {
			cause := externalProblem(t, name)
			source := alertOf(name, "a", cause)
			ofAllNodes := name == "NothingScraped"
			if ofAllNodes {
				delete(source, "network")
			}
			if cause == problems.DatabaseDown {
				source["alertname"] = "ProcessProblem"
			}
			e := newExpectations()
			e.add(name, source, false)
			for _, other := range consequences {
				consequence := externalProblem(t, other)
				require.GreaterOrEqual(t, consequence.For-cause.For, time.Minute, "%s must fire after its cause", other)
				e.add(other, alertOf(other, "a", consequence), true)
				e.add(other+" on another node", alertOf(other, "without "+other, consequence), ofAllNodes)
			}
			e.check(t)
		})
	}
}

func TestAlertmanager_AConsequenceWaitsForItsCause(t *testing.T) {
	needs.Programs(t, "prometheus-alertmanager")
	// A cause can be found and scraped this much later than its consequence.
	const spread = time.Minute
	early, causes := make(map[string]firing), make(map[string]firing)
	sent := make(map[string]bool)
	eachPair(t, func(node string, cause, consequence *problems.Problem) {
		ofGateway := alertOf("NodeProblem", node, consequence)
		if consequence.Code != "" {
			early[node+", in a process"] = firing{alertOf("ProcessProblem", node, consequence), spread}
		}
		// If no cause appears, the consequence must be sent after all.
		early[node+", alone"] = firing{ofGateway.with("network", node+" alone"), longAgo}
		sent[node+", alone"] = true
		causes[node] = firing{alertOf("NodeProblem", node, cause), longAgo}
	})
	a := startAlertmanager(t)
	a.fire(early)
	a.awaitSent(sent)

	a.fire(causes)
	for id := range causes {
		sent[id] = true
	}
	a.awaitSent(sent)
}
