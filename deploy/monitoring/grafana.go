package monitoring

import (
	"strings"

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
			AsDropdown(name != overview).IncludeVars(true).KeepTime(true)).
		WithVariable(dashboard.NewDatasourceVariableBuilder("datasource").Label("Data source").Type("prometheus")).
		WithVariable(dashboard.NewQueryVariableBuilder("network").Label("Node").Datasource(source()).
			Query(dashboard.StringOrMap{String: new("label_values(" + buildInfo + ", network)")}).
			Multi(true).IncludeAll(true).AllValue(".*").
			Refresh(dashboard.VariableRefreshOnTimeRangeChanged).Sort(dashboard.VariableSortAlphabeticalAsc).
			Current(dashboard.VariableOption{
				Text:  dashboard.StringOrArrayOfString{String: new("All")},
				Value: dashboard.StringOrArrayOfString{String: new("$__all")},
			}))
}

func row(title string) *dashboard.RowBuilder { return dashboard.NewRowBuilder(title) }

// tiles returns a panel with the current value of each series. Its query is instant, because the last value of a range
// would still be shown for a node that has died since.
func tiles(title, unit string, q *prometheus.DataqueryBuilder) *stat.PanelBuilder {
	return stat.NewPanelBuilder().Title(title).Unit(unit).Span(4).Height(4).
		Datasource(source()).WithTarget(q.Instant().RefId("A")).
		ReduceOptions(common.NewReduceDataOptionsBuilder().Calcs([]string{"last"})).
		Orientation(common.VizOrientationAuto).GraphMode(common.BigValueGraphModeNone).
		ColorScheme(dashboard.NewFieldColorBuilder().Mode(dashboard.FieldColorModeIdFixed).FixedColor(blue))
}

// number returns a panel with a value for each node.
func number(title, unit, perNode string) *panel {
	return &panel{builder: tiles(title, unit, query(perNode))}
}

// summary returns a panel with one value for all selected nodes. worst is from worstHighest or worstLowest.
func summary(title, unit, worst string) *panel {
	const text = "Unknown"
	names := map[string]dashboard.ValueMappingResult{unknown: {Text: new(text)}}
	return &panel{
		builder: tiles(title, unit, query(worst).LegendFormat("worst node")).
			Mappings([]dashboard.ValueMapping{valueMapping(names)}).NoValue(text),
	}
}

func lines(title, unit string, queries []*prometheus.DataqueryBuilder) *timeseries.PanelBuilder {
	return timeseries.NewPanelBuilder().Title(title).Unit(unit).Span(8).Height(8).
		Datasource(source()).Targets(targets(queries)).
		AxisSoftMin(0).FillOpacity(5).ShowPoints(common.VisibilityModeNever).
		Legend(common.NewVizLegendOptionsBuilder().ShowLegend(true).
			DisplayMode(common.LegendDisplayModeList).Placement(common.LegendPlacementBottom)).
		Tooltip(common.NewVizTooltipOptionsBuilder().
			Mode(common.TooltipDisplayModeMulti).Sort(common.SortOrderDescending))
}

// graph returns a panel with lines over time. Its axis begins at 0, unless a value is negative.
func graph(title, unit string, queries ...*prometheus.DataqueryBuilder) *panel {
	return &panel{builder: lines(title, unit, queries)}
}

// stacked returns a graph whose series add up.
func stacked(title, unit string, queries ...*prometheus.DataqueryBuilder) *panel {
	stacking := common.NewStackingConfigBuilder().Mode(common.StackingModeNormal).Group("A")
	return &panel{builder: lines(title, unit, queries).FillOpacity(40).Stacking(stacking)}
}

// showThresholds makes a graph draw its thresholds as lines, and makes tiles take their colors from them.
func showThresholds(p *dashboard.Panel) {
	defaults := &p.FieldConfig.Defaults
	if style, isGraph := defaults.Custom.(*timeseries.FieldConfig); isGraph {
		style.ThresholdsStyle = &common.GraphThresholdsStyleConfig{Mode: common.GraphThresholdsStyleModeDashed}
		return
	}
	defaults.Color = &dashboard.FieldColor{Mode: dashboard.FieldColorModeIdThresholds}
	defaults.Thresholds = scale{steps: defaults.Thresholds.Steps}.redIfUnknown().thresholds()
}

// linesInRed returns an override for the lines whose legends have one of some words after the node.
func linesInRed(words string) dashboard.DashboardFieldConfigSourceOverrides {
	color := dashboard.FieldColor{Mode: dashboard.FieldColorModeIdFixed, FixedColor: new(red)}
	return dashboard.DashboardFieldConfigSourceOverrides{
		Matcher:    dashboard.MatcherConfig{Id: "byRegexp", Options: "/(^| )(" + words + ")( |$)/"},
		Properties: []dashboard.DynamicConfigValue{{Id: "color", Value: color}},
	}
}

// named returns a query in PromQL, whose legend begins with the node. expr must have no matcher for the label network,
// which Narrow adds. It may use Grafana's variables, such as $__rate_interval.
func named(legend, expr string) *prometheus.DataqueryBuilder {
	return prometheus.NewDataqueryBuilder().Datasource(source()).Expr(Narrow(expr)).
		LegendFormat(strings.TrimSpace("{{network}} " + legend)).
		Range().EditorMode(prometheus.QueryEditorModeCode)
}

// query is named with a legend of the labels by which the expression groups.
func query(expr string) *prometheus.DataqueryBuilder { return named(legendOf(expr), expr) }

// targets gives each query of a panel its own id.
func targets(queries []*prometheus.DataqueryBuilder) []cog.Builder[variants.Dataquery] {
	out := make([]cog.Builder[variants.Dataquery], len(queries))
	for i, q := range queries {
		out[i] = q.RefId(refID(i))
	}
	return out
}

func refID(index int) string { return string(rune('A' + index)) }
