package monitoring

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/domain/problems"
)

const (
	// shortestWait is Alertmanager's default. It is for the alerts whose cause cannot come later.
	shortestWait = 30 * time.Second
	// findingSpread is by how much later than a consequence its cause can reach Alertmanager.
	// An idle gateway reads the status about once in a minute, and then a scrape and an evaluation must follow.
	findingSpread = 2 * time.Minute
)

// sameNode are the labels that the alerts of one node share. A PoET of the chart has the label network of its release,
// but it is a process of its own.
var sameNode = []string{"network", networkService}

type alertmanagerConfig struct {
	Route        route               `yaml:"route"`
	Receivers    []map[string]string `yaml:"receivers"`
	InhibitRules []inhibitRule       `yaml:"inhibit_rules"`
}

type route struct {
	Matchers  []string      `yaml:"matchers,omitempty"`
	Receiver  string        `yaml:"receiver,omitempty"`
	GroupBy   []string      `yaml:"group_by,omitempty,flow"`
	GroupWait time.Duration `yaml:"group_wait,omitempty"`
	Routes    []route       `yaml:"routes,omitempty"`
}

type inhibitRule struct {
	Source []string `yaml:"source_matchers"`
	Target []string `yaml:"target_matchers"`
	Equal  []string `yaml:"equal,omitempty,flow"`
}

func is(label, value string) string { return label + "=" + strconv.Quote(value) }

func isOneOf(label string, values []string) string {
	return label + "=~" + strconv.Quote(strings.Join(values, "|"))
}

// ours returns matchers that select no alerts of other programs.
func ours(matchers ...string) []string { return append([]string{ourAlerts}, matchers...) }

// alertmanager returns a whole configuration, whose receiver sends nothing.
func alertmanager() alertmanagerConfig {
	smeshery := route{
		Matchers: ours(),
		Receiver: owner,
		// Alertmanager waits only before the first notification of a group, so each problem needs its own group.
		GroupBy:   slices.Concat(sameNode, []string{"problem"}),
		GroupWait: shortestWait,
		Routes:    waitingRoutes(),
	}
	inhibitions := externalInhibitions()
	for _, cause := range problems.All() {
		inhibitions = append(inhibitions, inhibitionsBy(cause)...)
	}
	return alertmanagerConfig{
		Route:        route{Receiver: owner, Routes: []route{smeshery}},
		Receivers:    []map[string]string{{"name": owner}},
		InhibitRules: inhibitions,
	}
}

// inhibitionsBy returns the rules by which a problem inhibits its consequences.
func inhibitionsBy(cause *problems.Problem) []inhibitRule {
	if len(cause.CanCause) == 0 {
		return nil
	}
	source := is("problem", cause.Name)
	folded := inhibitRule{Source: ours(source), Target: ours(is("cause", cause.Name)), Equal: sameNode}
	// A process does not know why it has a problem. So only a cause that concerns the whole node can explain it.
	if cause.Partial {
		return []inhibitRule{folded}
	}
	var names []string
	for _, consequence := range consequencesOf(cause) {
		names = append(names, consequence.Name)
	}
	ofProcesses := inhibitRule{
		Source: ours(source),
		Target: ours(is("alertname", processProblem), isOneOf("problem", names)),
		Equal:  sameNode,
	}
	if cause.Severity == problems.Critical {
		return []inhibitRule{folded, ofProcesses}
	}
	// A warning wakes nobody, so it must not replace a critical alert, unless its rule has made it critical.
	ofWarnings := ofProcesses
	ofWarnings.Target = slices.Concat(ofProcesses.Target, []string{is("severity", string(problems.Warning))})
	whileCritical := ofProcesses
	whileCritical.Source = ours(source, is("severity", string(problems.Critical)))
	return []inhibitRule{folded, ofWarnings, whileCritical}
}

// consequencesOf returns the problems that a cause explains, in the order of the catalogue.
func consequencesOf(cause *problems.Problem) []*problems.Problem {
	return slices.DeleteFunc(problems.All(), func(p *problems.Problem) bool { return !cause.Explains(p) })
}

// externalInhibitions returns the rules for the alerts that only Prometheus finds. Each cause has a shorter delay than
// its consequences, so these alerts need no routes.
func externalInhibitions() []inhibitRule {
	inhibits := func(cause string, equal []string, consequences ...string) inhibitRule {
		return inhibitRule{
			Source: ours(is("problem", cause)),
			Target: ours(isOneOf("problem", consequences)),
			Equal:  equal,
		}
	}
	node := []string{"network"}
	// A gateway does not start without Postgres. The finding of a gateway that hangs would be outdated.
	waitsForPostgres := inhibits(problems.DatabaseDown.Name, sameNode, gatewayMissing)
	waitsForPostgres.Source = append(waitsForPostgres.Source, is("alertname", processProblem))
	return []inhibitRule{
		inhibits(nothingScraped, nil, nodeMissing, networkServiceMissing, operatorMissing, processDown),
		inhibits(nodeMissing, node, networkServiceMissing, operatorMissing, processDown),
		inhibits(gatewayMissing, sameNode, processDown),
		inhibits(networkServiceMissing, sameNode, processDown),
		waitsForPostgres,
	}
}

// waitingRoutes returns the route that holds the problems of processes back until their causes can have arrived. The
// problems of a gateway need none: it exports a cause together with its first consequence, whatever their delays are.
func waitingRoutes() []route {
	var names []string
	for _, p := range problems.All() {
		inhibitsIt := func(cause *problems.Problem) bool { return !cause.Partial && cause.Explains(p) }
		if p.Check != nil && slices.ContainsFunc(problems.All(), inhibitsIt) {
			names = append(names, p.Name)
		}
	}
	matchers := []string{is("alertname", processProblem), isOneOf("problem", names)}
	return []route{{Matchers: matchers, GroupWait: findingSpread}}
}
