package monitoring_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/deploy/monitoring"
	"github.com/smeshery/smeshery/deploy/monitoring/monitoringtest"
)

// overridden returns the values that the overrides of a panel give to a property.
func overridden(p *dashboard.Panel, property string) (values []any) {
	for _, override := range p.FieldConfig.Overrides {
		for _, set := range override.Properties {
			if set.Id == property {
				values = append(values, set.Value)
			}
		}
	}
	return values
}

// marksBadValues reports whether Grafana shows some values of a panel in the color of a fault.
func marksBadValues(p *dashboard.Panel) bool {
	defaults := p.FieldConfig.Defaults
	if style, isGraph := defaults.Custom.(*timeseries.FieldConfig); isGraph {
		drawsThresholds := defaults.Thresholds != nil && style.ThresholdsStyle != nil
		return drawsThresholds || overridden(p, "color") != nil
	}
	if p.Type == "table" {
		return overridden(p, "thresholds") != nil && overridden(p, "custom.cellOptions") != nil
	}
	return defaults.Thresholds != nil && defaults.Color.Mode == dashboard.FieldColorModeIdThresholds
}

func TestPanels_SayWhatTheyShowAndWhatIsBad(t *testing.T) {
	form := regexp.MustCompile(`^[A-Z].{15,}\.\n\n(Bad:|No value is bad by itself\.) .+\.$`)
	for _, q := range panelQueries(t) {
		description := *q.Panel.Description
		assert.Regexp(t, form, description, q.Where)
		assert.Equal(t, strings.Contains(description, "\nBad: "), marksBadValues(q.Panel),
			"%s must have colors if, and only if, it has bad values", q.Where)
	}
}

func TestPanels_OfFaultsMarkBadValues(t *testing.T) {
	fault := regexp.MustCompile(
		`_(failed|failing|errors|panics|dropped|rejected|missed|late|lost|unsigned|unable|unavailable|problem)(_|$)`)
	for _, q := range panelQueries(t) {
		showsFault := slices.ContainsFunc(monitoring.Metrics(q.Expr), fault.MatchString)
		hasOnlyNames := q.Panel.Type == "table" && len(q.Panel.Targets) == 1
		if showsFault && !hasOnlyNames {
			assert.True(t, marksBadValues(q.Panel), q.Where)
		}
	}
}

// isYesOrNo reports whether a metric is 1 or 0, by its help.
func isYesOrNo(help string) bool {
	return strings.HasPrefix(help, "1 if ") || strings.HasPrefix(help, "1 while ")
}

// mappingsOf returns the value mappings of a query of tiles or of a table.
func mappingsOf(q *monitoringtest.Query) []dashboard.ValueMapping {
	for _, override := range q.Panel.FieldConfig.Overrides {
		field := *override.Matcher.Options.(*string)
		for _, set := range override.Properties {
			if field == "Value #"+*q.RefId && set.Id == "mappings" {
				return set.Value.([]dashboard.ValueMapping)
			}
		}
	}
	return q.Panel.FieldConfig.Defaults.Mappings
}

func TestPanels_ShowWordsForYesAndNo(t *testing.T) {
	yesOrNo := make(map[string]bool)
	for _, m := range everyMetric(t) {
		yesOrNo[m.Name] = isYesOrNo(m.Help) && !slices.Contains(leadership, m.Name)
	}
	namesZero := func(m dashboard.ValueMapping) bool { return m.ValueMap.Options["0"].Text != nil }
	for _, q := range panelQueries(t) {
		showsYesOrNo := slices.ContainsFunc(monitoring.Metrics(q.Expr), func(name string) bool { return yesOrNo[name] })
		if showsYesOrNo && q.Panel.Type != "timeseries" {
			assert.True(t, slices.ContainsFunc(mappingsOf(&q), namesZero), "%s, query %s", q.Where, *q.RefId)
		}
	}
}

// The last value of a range would be that of a node which has died since. Without data, Grafana uses the first color.
func TestTiles_AreNotGreenWithoutCurrentData(t *testing.T) {
	for _, q := range panelQueries(t) {
		if q.Panel.Type == "timeseries" {
			continue
		}
		assert.True(t, *q.Instant && !*q.Range, q.Where)
		if thresholds := q.Panel.FieldConfig.Defaults.Thresholds; thresholds != nil {
			assert.Equal(t, "red", thresholds.Steps[0].Color, q.Where)
		}
	}
}

func TestOverview_LinksToEachDashboardWithNodeAndTime(t *testing.T) {
	var urls []string
	for _, link := range overridden(panelQuery(t, health).Panel, "links")[0].([]dashboard.DashboardLink) {
		urls = append(urls, *link.Url)
	}
	boards, err := monitoring.Dashboards()
	require.NoError(t, err)
	var expected []string
	for _, board := range boards {
		require.True(t, board.Links[0].IncludeVars && board.Links[0].KeepTime, *board.Title)
		require.Nil(t, board.Links[0].Placement, "the navigation must be visible")
		if *board.Uid != "smeshery-overview" {
			expected = append(expected,
				"/d/"+*board.Uid+"?${datasource:queryparam}&${__url_time_range}&var-network=${__field.labels.network}")
		}
	}
	require.ElementsMatch(t, expected, urls)
}
