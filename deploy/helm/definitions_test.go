//go:build helm

package helm

import (
	"cmp"
	"testing"

	"github.com/stretchr/testify/require"
)

const definitionKind = "CustomResourceDefinition"

func TestDefinitions_ComeWithTheOperator(t *testing.T) {
	m := render(t, "smeshery", installations["operator"])
	for _, text := range readFiles(t, "smeshery/definitions/*") {
		for name, generated := range decode(t, text) {
			require.Equal(t, generated["spec"], m[name]["spec"], name)
		}
	}
	require.Empty(t, render(t, "smeshery", installations["split"]).kind(definitionKind))
	require.Empty(t, render(t, "smeshery", installations["operator"]+" --set crds.enabled=false").kind(definitionKind))
}

func TestDefinitions_AreSharedByReleases(t *testing.T) {
	for name, owner := range map[string]struct {
		namespace, release, version string
		isRendered                  bool
	}{
		"this release":                  {"default", "n", "", true},
		"another release":               {"default", "other", "", false},
		"its name in another namespace": {"other", "n", "", false},
		"a newer release":               {"default", "other", "100.0.0", false},
		"an older release":              {"default", "other", "0.0.1", true},
	} {
		installed := render(t, "smeshery", installations["operator"])
		for _, definition := range installed.kind(definitionKind) {
			const version = "smeshery.io/chart-version"
			annotations := definition.at("metadata", "annotations").(object)
			annotations["meta.helm.sh/release-namespace"] = owner.namespace
			annotations["meta.helm.sh/release-name"] = owner.release
			annotations[version] = cmp.Or(owner.version, annotations[version].(string))
		}
		upgraded := render(t, "smeshery", installations["operator"]+upgradeOf(t, installed))
		require.Equal(t, owner.isRendered, len(upgraded.kind(definitionKind)) > 0, name)
	}
}

func TestDefinitions_RolesAggregateOnlyTheirResources(t *testing.T) {
	m := render(t, "smeshery", installations["operator"])
	resources := []any{"identitysets/scale"}
	for _, definition := range m.kind(definitionKind) {
		resources = append(resources, definition.at("spec", "names", "plural"))
	}
	verbs := make(map[string]any)
	for _, role := range m.kind("ClusterRole") {
		for _, target := range []string{"view", "edit", "admin"} {
			if role.at("metadata", "labels", "rbac.authorization.k8s.io/aggregate-to-"+target) != "true" {
				continue
			}
			rules := role.list("rules")
			require.Len(t, rules, 1)
			require.Equal(t, []any{"smeshery.io"}, rules[0]["apiGroups"])
			require.ElementsMatch(t, resources, rules[0]["resources"])
			verbs[target] = rules[0]["verbs"]
		}
	}
	require.Equal(t, []any{"get", "list", "watch"}, verbs["view"])
	require.Subset(t, verbs["edit"], []any{"create", "patch", "delete"})
}
