package monitoring

import (
	"regexp"
	"strings"
)

// Dashboard is a page of panels.
type Dashboard struct {
	// UID names the dashboard in links and its file.
	UID   string
	Title string
	Rows  []Row
}

// Row is a titled group of panels.
type Row struct {
	Title  string
	Panels []Panel
}

// Panel is a graph, or a number if Stat.
type Panel struct {
	Title string
	// Help is the description; optional.
	Help string
	// Unit is a unit of Grafana: short, s, bytes, ops, percentunit.
	Unit string
	Stat bool
	// Stacked stacks the series.
	Stacked bool
	Queries []Query
}

// Query is one or more series.
type Query struct {
	// Expr is PromQL. It must not use the label network, which Narrow adds. It may use Grafana's
	// variables, such as $__rate_interval.
	Expr   string
	Legend string
}

// Dashboards returns all dashboards.
func Dashboards() []Dashboard {
	return []Dashboard{
		networkBoard(), consensusBoard(), identitiesBoard(), postBoard(), poetBoard(), busBoard(),
		databaseBoard(), apiBoard(),
	}
}

// Services are the services with a connection to the bus, by their names in metrics.
func Services() []string {
	return []string{"activation", "api_gateway", "consensus", "gossip", "post_worker", "state"}
}

// OnPostgres are the services with a pool of Postgres connections.
func OnPostgres() []string {
	return []string{"activation", "api_gateway", "consensus", "gossip", "poet", "state"}
}

// Leased are the services whose active process holds a lease.
func Leased() []string { return []string{"consensus", "poet", "state"} }

// Outboxes are the services with an outbox.
func Outboxes() []string { return []string{"activation", "consensus", "state"} }

// each returns a query per service; SERVICE in expr is replaced by its name.
func each(services []string, expr, legend string) []Query {
	out := make([]Query, len(services))
	for i, s := range services {
		out[i] = Query{strings.ReplaceAll(expr, "SERVICE", s), strings.ReplaceAll(legend, "SERVICE", s)}
	}
	return out
}

// anyOf combines the expressions of all services into one, with a label service.
func anyOf(services []string, expr string) string {
	parts := make([]string, len(services))
	for i, s := range services {
		parts[i] = `label_replace(` + strings.ReplaceAll(expr, "SERVICE", s) + `, "service", "` + s + `", "", "")`
	}
	return strings.Join(parts, "\nor ")
}

// orZero returns 0 if an expression has no series, since nothing has happened yet.
func orZero(expr string) string { return "(" + expr + ") or on() vector(0)" }

// selector matches a metric with its label matchers.
var selector = regexp.MustCompile(`\b((?:smeshery|go|process)_[a-z0-9_]+)(\{[^}]*\})?`)

// Narrow restricts an expression to the networks that are selected on the dashboard.
func Narrow(expr string) string {
	return selector.ReplaceAllStringFunc(expr, func(s string) string {
		name, labels, has := strings.Cut(s, "{")
		if !has {
			return name + `{network=~"$network"}`
		}
		return name + `{network=~"$network", ` + labels
	})
}

// Metrics returns the names of the metrics in an expression.
func Metrics(expr string) (names []string) {
	for _, m := range selector.FindAllStringSubmatch(expr, -1) {
		names = append(names, m[1])
	}
	return names
}
