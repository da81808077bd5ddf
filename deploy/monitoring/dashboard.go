package monitoring

import (
	"fmt"
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
)

// Dashboards returns all dashboards, which the SDK has validated.
func Dashboards() (all []dashboard.Dashboard, _ error) {
	for _, b := range []*dashboard.DashboardBuilder{
		overviewBoard(), networkBoard(), consensusBoard(), identitiesBoard(), postBoard(), poetBoard(), busBoard(),
		databaseBoard(), apiBoard(),
	} {
		d, err := b.Build()
		if err != nil {
			return nil, fmt.Errorf("build dashboard: %w", err)
		}
		for i, p := range d.Panels { // links to a panel need its id
			if p.Panel != nil {
				p.Panel.Id = new(uint32(i + 1))
			} else {
				p.RowPanel.Id = uint32(i + 1)
			}
		}
		for i := range d.Links {
			d.Links[i].Placement = nil // the SDK's default hides the link in a menu
		}
		all = append(all, d)
	}
	return all, nil
}

// onBus are the services with a connection to the bus, by their names in metrics.
func onBus() []string {
	return []string{"activation", "api_gateway", "consensus", "gossip", "post_worker", "state"}
}

// onPostgres are the services with a pool of Postgres connections.
func onPostgres() []string {
	return []string{"activation", "api_gateway", "consensus", "gossip", "poet", "state"}
}

// leased are the services whose active process holds a lease.
func leased() []string { return []string{"consensus", "poet", "state"} }

// outboxes are the services with an outbox.
func outboxes() []string { return []string{"activation", "consensus", "state"} }

// each returns a query per service; SERVICE in expr is replaced by its name.
func each(services []string, expr string) []*prometheus.DataqueryBuilder {
	out := make([]*prometheus.DataqueryBuilder, len(services))
	for i, s := range services {
		out[i] = named(strings.TrimSpace(s+" "+legendOf(expr)), strings.ReplaceAll(expr, "SERVICE", s))
	}
	return out
}

// anyOf combines the expressions of all services into one, with a label service.
func anyOf(services []string, expr string) string {
	parts := make([]string, len(services))
	for i, s := range services {
		parts[i] = `label_replace(` + strings.ReplaceAll(expr, "SERVICE", s) + `, "service", "` + s + `", "", "")`
	}
	return firstOf(parts...)
}
