//go:build helm

package helm

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v4"

	"github.com/smeshery/smeshery/deploy/monitoring"
)

func generated(t *testing.T, name string) (content object) {
	files, err := monitoring.Files()
	require.NoError(t, err)
	require.NoError(t, yaml.Unmarshal(files[name], &content))
	return content
}

func TestMonitoringChart_HasTheRulesOfTheFile(t *testing.T) {
	m := render(t, "../monitoring", "")
	require.Equal(t, generated(t, "rules/smeshery.rules.yml"), m["PrometheusRule/n-rules"]["spec"])
	require.Empty(t, m.kind("AlertmanagerConfig"))
}

func TestMonitoringChart_LinksToAnotherRunbook(t *testing.T) {
	m := render(t, "../monitoring", "--set runbookURL=https://wiki.example.org/problems")
	for _, rule := range m["PrometheusRule/n-rules"].list("spec", "groups")[0].list("rules") {
		require.Regexp(t, `^https://wiki\.example\.org/problems#[^#]+$`, rule.at("annotations", "runbook_url"))
	}
}

// asInFile returns the matchers of an AlertmanagerConfig in the form of Alertmanager's own file.
func asInFile(matchers []object) (texts []any) {
	for _, m := range matchers {
		texts = append(texts, fmt.Sprintf("%s%s%q", m["name"], m["matchType"], m["value"]))
	}
	return texts
}

func TestMonitoringChart_HasTheInhibitionOfTheFile(t *testing.T) {
	m := render(t, "../monitoring", "--namespace watch --set alertmanagerConfig.enabled=true")
	resource := m["AlertmanagerConfig/n-alerts"]
	var rules []object
	for _, rule := range resource.list("spec", "inhibitRules") {
		converted := object{
			"source_matchers": asInFile(rule.list("sourceMatch")),
			"target_matchers": asInFile(rule.list("targetMatch")),
		}
		if equal, ok := rule["equal"]; ok {
			converted["equal"] = equal
		}
		rules = append(rules, converted)
	}
	require.Equal(t, generated(t, "alertmanager/alertmanager.yml").list("inhibit_rules"), rules)
	require.Nil(t, resource.at("spec", "route"), "a route needs a receiver")

	// The Prometheus Operator adds a matcher for this label to each inhibit rule, and to the route.
	for _, rule := range m["PrometheusRule/n-rules"].list("spec", "groups")[0].list("rules") {
		require.Equal(t, "watch", rule.at("labels", "namespace"))
	}
}

func TestMonitoringChart_HasTheRoutesOfTheFile(t *testing.T) {
	m := render(t, "../monitoring",
		"--set alertmanagerConfig.enabled=true,alertmanagerConfig.receiver.webhookConfigs[0].url=http://chat")
	resource := m["AlertmanagerConfig/n-alerts"]
	var waiting []any
	for _, route := range resource.list("spec", "route", "routes") {
		matchers := asInFile(route.list("matchers"))
		waiting = append(waiting, object{"matchers": matchers, "group_wait": route["groupWait"]})
	}
	route := resource.at("spec", "route").(object)
	require.Equal(t, generated(t, "alertmanager/alertmanager.yml").list("route", "routes")[0], object{
		"matchers": asInFile(route.list("matchers")), "receiver": route["receiver"],
		"group_by": route["groupBy"], "group_wait": route["groupWait"], "routes": waiting,
	})
	require.Equal(t, []object{{"name": route["receiver"], "webhookConfigs": []any{object{"url": "http://chat"}}}},
		resource.list("spec", "receivers"))
}
