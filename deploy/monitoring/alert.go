package monitoring

import (
	"fmt"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/domain/problems"
)

// RunbookURL is the address of the page with an entry for each problem.
const RunbookURL = "https://smeshery.github.io/smeshery/reference/problems/"

// The alerts for the problems that a node finds itself.
const (
	nodeProblem    = "NodeProblem"
	processProblem = "ProcessProblem"
)

// All our alerts have this label, because other programs may have alerts with the same names.
const (
	ownerLabel = "part_of"
	owner      = "smeshery"
	ourAlerts  = ownerLabel + `="` + owner + `"`
)

// Alert is a rule of Prometheus. Its annotations are templates.
type Alert struct {
	Name        string            `yaml:"alert"`
	Expr        string            `yaml:"expr"`
	For         time.Duration     `yaml:"for,omitempty"`
	Labels      map[string]string `yaml:"labels"`
	Annotations Annotations       `yaml:"annotations"`
}

// Annotations have the names that the Kubernetes mixin uses, which the templates of many receivers expect.
type Annotations struct {
	Summary     string `yaml:"summary"`
	Description string `yaml:"description"`
	RunbookURL  string `yaml:"runbook_url"`
}

// Alerts returns all rules: two for the problems that a node finds, and one for each that it cannot see.
func Alerts() []Alert {
	all := []Alert{
		problemAlert(nodeProblem, problems.NodeMetric, "cause"),
		problemAlert(processProblem, problems.ProcessMetric, "instance"),
	}
	for _, e := range external {
		all = append(all, Alert{
			Name:   e.Name,
			Expr:   e.expr,
			For:    e.For,
			Labels: map[string]string{ownerLabel: owner, "problem": e.Name, "severity": string(e.Severity)},
			Annotations: Annotations{
				Summary:     e.Summary,
				Description: e.Meaning,
				RunbookURL:  RunbookURL + "#" + strings.ToLower(e.Name),
			},
		})
	}
	return all
}

// problemAlert returns the rule for a metric of problems. label is the one label that only this rule keeps.
func problemAlert(name, metric, label string) Alert {
	labels := []string{networkService, label, "problem", "component", "subject"}
	asFound := highest(metric, append(labels, "severity")...)
	// A cause inhibits its consequences. If it stayed a warning, nobody would be woken for a critical consequence.
	criticalConsequences := highest(problems.NodeMetric+`{severity="critical"}`, networkService, "cause")
	theirCauses := `label_replace(` + criticalConsequences + `, "problem", "$1", "cause", "(.+)")`
	raised := highest(metric, labels...) + "\nand on (network, " + networkService + ", problem) " + theirCauses
	return Alert{
		Name:   name,
		Expr:   `label_replace(` + raised + `, "severity", "critical", "", "")` + "\nor ignoring (severity) " + asFound,
		Labels: map[string]string{ownerLabel: owner},
		Annotations: Annotations{
			Summary: "{{ $labels.problem }}{{ with $labels.component }} in {{ . }}{{ end }}" +
				"{{ with $labels.subject }}: {{ . }}{{ end }}",
			Description: meanings(),
			RunbookURL:  RunbookURL + "#{{ $labels.problem | toLower }}",
		},
	}
}

// meanings returns a template that expands to the meaning of the problem in an alert's labels.
func meanings() string {
	var template strings.Builder
	keyword := "if"
	for _, p := range problems.All() {
		fmt.Fprintf(&template, "{{- %s eq $labels.problem %q }}%s\n", keyword, p.Name, p.Meaning)
		keyword = "else if"
	}
	template.WriteString("{{- else }}These rules are from a different release than the node. " +
		"Its status explains the problem.{{ end }}")
	return template.String()
}

// rules returns the content of the rule file.
func rules() any {
	type group struct {
		Name string `yaml:"name"`
		// Interval is fixed, because findingSpread depends on it.
		Interval time.Duration `yaml:"interval"`
		Rules    []Alert       `yaml:"rules"`
	}
	return map[string][]group{"groups": {{Name: owner, Interval: 30 * time.Second, Rules: Alerts()}}}
}
