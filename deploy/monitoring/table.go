package monitoring

import (
	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/table"
)

// column shows either a label of a table's queries, or the value of its own query.
type column struct {
	title string
	label string
	expr  string
	unit  string
	scale scale
	// details are the dashboards to which a cell links, for the node of its row.
	details []detailBoard
	// hidden is for a query that only provides rows.
	hidden bool
}

// detailBoard is a dashboard to which the overview links.
type detailBoard struct{ name, title string }

func (b detailBoard) board() *dashboard.DashboardBuilder { return board(b.name, b.title) }

// linksTo returns links that keep the data source and the time range. node is a variable of Grafana's data links.
func linksTo(boards []detailBoard, node string) (links []dashboard.DashboardLink) {
	for _, b := range boards {
		url := "/d/" + uidPrefix + b.name + "?${datasource:queryparam}&${__url_time_range}&var-network=" + node
		links = append(links, dashboard.DashboardLink{Title: b.title, Type: dashboard.DashboardLinkTypeLink, Url: &url})
	}
	return links
}

// properties returns the settings of a column that differ from the defaults of its table.
func (c *column) properties() []dashboard.DynamicConfigValue {
	all := []dashboard.DynamicConfigValue{{Id: "displayName", Value: c.title}}
	add := func(id string, value any) { all = append(all, dashboard.DynamicConfigValue{Id: id, Value: value}) }
	if c.unit != "" {
		add("unit", c.unit)
	}
	if c.scale.steps != nil {
		add("thresholds", c.scale.redIfUnknown().thresholds())
		add("custom.cellOptions", map[string]string{"type": "color-text"})
	}
	if c.scale.names != nil {
		add("mappings", []dashboard.ValueMapping{valueMapping(c.scale.names)})
	}
	if c.details != nil {
		add("links", linksTo(c.details, "${__data.fields.network}"))
	}
	return all
}

// valueField returns the name that Grafana gives to the values of one of a table's queries.
func valueField(index, queries int) string {
	if queries == 1 {
		return "Value"
	}
	return "Value #" + refID(index)
}

// newTable returns a table with a row for each set of labels.
func newTable(title string, sortBy *common.TableSortByFieldStateBuilder, columns ...column) *table.PanelBuilder {
	var queries []*prometheus.DataqueryBuilder
	for _, c := range columns {
		if c.expr != "" {
			queries = append(queries, query(c.expr).Instant().Format(prometheus.PromQueryFormatTable))
		}
	}
	builder := table.NewPanelBuilder().Title(title).Span(24).Height(8).MinWidth(80).
		Datasource(source()).Targets(targets(queries)).
		Footer(common.NewTableFooterOptionsBuilder().Show(false).Reducer([]string{})).
		SortBy([]cog.Builder[common.TableSortByFieldState]{sortBy})

	positions := make(map[string]int)
	excluded := map[string]bool{"Time": true}
	nextQuery := 0
	for position, c := range columns {
		field := c.label
		if c.expr != "" {
			field = valueField(nextQuery, len(queries))
			nextQuery++
		}
		if c.hidden {
			excluded[field] = true
			continue
		}
		positions[field] = position
		builder.OverrideByName(field, c.properties())
	}
	return builder.Transformations([]dashboard.DataTransformerConfig{
		{Id: "merge", Options: map[string]any{}},
		{Id: "organize", Options: map[string]any{"excludeByName": excluded, "indexByName": positions}},
	})
}

func ascending(title string) *common.TableSortByFieldStateBuilder {
	return common.NewTableSortByFieldStateBuilder().DisplayName(title)
}
