package monitoring

import (
	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/cog/variants"
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
)

// uidPrefix is in front of the name of a dashboard's file.
const uidPrefix = "smeshery-"

// source is the data source that is selected on the dashboard.
func source() common.DataSourceRef {
	return common.DataSourceRef{Type: new("prometheus"), Uid: new("${datasource}")}
}

// board returns a dashboard without panels. It has the classic model, which every version of Grafana imports.
func board(name, title string) *dashboard.DashboardBuilder {
	tags := []string{"smeshery"}
	return dashboard.NewDashboardBuilder("Smeshery / "+title).Uid(uidPrefix+name).Tags(tags).
		Tooltip(dashboard.DashboardCursorSyncCrosshair).Refresh("30s").Timezone("utc").Time("now-6h", "now").
		Link(dashboard.NewDashboardLinkBuilder("Smeshery").Type(dashboard.DashboardLinkTypeDashboards).Tags(tags).
			AsDropdown(true).IncludeVars(true).KeepTime(true)).
		WithVariable(dashboard.NewDatasourceVariableBuilder("datasource").Label("Data source").Type("prometheus")).
		WithVariable(dashboard.NewQueryVariableBuilder("network").Label("Network").Datasource(source()).
			Query(dashboard.StringOrMap{String: new("label_values(smeshery_build_info, network)")}).
			Multi(true).IncludeAll(true).AllValue(".*").
			Refresh(dashboard.VariableRefreshOnDashboardLoad).Sort(dashboard.VariableSortAlphabeticalAsc).
			Current(dashboard.VariableOption{
				Text:  dashboard.StringOrArrayOfString{String: new("All")},
				Value: dashboard.StringOrArrayOfString{String: new("$__all")},
			}))
}

func row(title string) *dashboard.RowBuilder { return dashboard.NewRowBuilder(title) }

// number returns a panel with the last value of each query.
func number(title, unit string, queries ...*prometheus.DataqueryBuilder) *stat.PanelBuilder {
	return stat.NewPanelBuilder().Title(title).Unit(unit).Span(4).Height(4).
		Datasource(source()).Targets(targets(queries)).
		ReduceOptions(common.NewReduceDataOptionsBuilder().Calcs([]string{"lastNotNull"})).
		Orientation(common.VizOrientationAuto).
		ColorScheme(dashboard.NewFieldColorBuilder().Mode(dashboard.FieldColorModeIdFixed).FixedColor("blue"))
}

// graph returns a panel with lines over time. Its axis begins at 0, unless a value is negative.
func graph(title, unit string, queries ...*prometheus.DataqueryBuilder) *timeseries.PanelBuilder {
	return timeseries.NewPanelBuilder().Title(title).Unit(unit).Span(8).Height(8).
		Datasource(source()).Targets(targets(queries)).
		AxisSoftMin(0).FillOpacity(5).ShowPoints(common.VisibilityModeNever).
		Legend(common.NewVizLegendOptionsBuilder().ShowLegend(true).
			DisplayMode(common.LegendDisplayModeList).Placement(common.LegendPlacementBottom)).
		Tooltip(common.NewVizTooltipOptionsBuilder().
			Mode(common.TooltipDisplayModeMulti).Sort(common.SortOrderDescending))
}

// stacked returns a graph whose series add up.
func stacked(title, unit string, queries ...*prometheus.DataqueryBuilder) *timeseries.PanelBuilder {
	return graph(title, unit, queries...).FillOpacity(40).
		Stacking(common.NewStackingConfigBuilder().Mode(common.StackingModeNormal).Group("A"))
}

// named returns a query in PromQL. expr must not use the label network, which Narrow adds. It may use Grafana's
// variables, such as $__rate_interval.
func named(legend, expr string) *prometheus.DataqueryBuilder {
	return prometheus.NewDataqueryBuilder().Datasource(source()).Expr(Narrow(expr)).LegendFormat(legend).
		Range().EditorMode(prometheus.QueryEditorModeCode)
}

// query is named with a legend of the labels by which the expression groups.
func query(expr string) *prometheus.DataqueryBuilder { return named(legendOf(expr), expr) }

// targets gives each query of a panel its own id.
func targets(queries []*prometheus.DataqueryBuilder) []cog.Builder[variants.Dataquery] {
	out := make([]cog.Builder[variants.Dataquery], len(queries))
	for i, q := range queries {
		out[i] = q.RefId(string(rune('A' + i)))
	}
	return out
}
