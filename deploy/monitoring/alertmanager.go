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
	return alertmanagerConfig{
		Route:        route{Receiver: owner, Routes: []route{smeshery}},
		Receivers:    []map[string]string{{"name": owner}},
		InhibitRules: slices.Concat(externalInhibitions(), foldedInhibitions(), outageInhibitions()),
	}
}

// foldedInhibitions returns the rules for what the status shows below a cause. Alertmanager can compare neither the
// errors nor the objects of two problems, so it follows the gateway, also for the problems of processes.
func foldedInhibitions() []inhibitRule {
	rules := []inhibitRule{{
		Source: ours(is("alertname", nodeProblem), `cause=~".+"`),
		Target: ours(is("alertname", processProblem)),
		Equal:  slices.Concat(sameNode, []string{"problem"}),
	}}
	for _, cause := range problems.All() {
		if len(cause.CanCause) > 0 {
			rules = append(rules, inhibitRule{
				Source: ours(is("problem", cause.Name)),
				Target: ours(is("cause", cause.Name)),
				Equal:  sameNode,
			})
		}
	}
	return rules
}

// outageInhibitions returns the rules for the causes that can keep a gateway from hearing of the problems of processes.
func outageInhibitions() (rules []inhibitRule) {
	for _, cause := range []*problems.Problem{problems.NATSDown, problems.DatabaseDown} {
		var names []string
		for _, p := range problems.All() {
			if cause.Explains(p) {
				names = append(names, p.Name)
			}
		}
		rules = append(rules, inhibitRule{
			Source: ours(is("problem", cause.Name)),
			Target: ours(is("alertname", processProblem), isOneOf("problem", names)),
			Equal:  sameNode,
		})
	}
	return rules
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
		inhibitsIt := func(cause *problems.Problem) bool { return cause.Explains(p) }
		if p.Code != "" && slices.ContainsFunc(problems.All(), inhibitsIt) {
			names = append(names, p.Name)
		}
	}
	matchers := []string{is("alertname", processProblem), isOneOf("problem", names)}
	return []route{{Matchers: matchers, GroupWait: findingSpread}}
}
