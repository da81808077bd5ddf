//go:build helm

package helm

import (
	"maps"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// checks returns the hooks that check the settings of an upgrade.
func checks(t *testing.T, installed manifests, flags string) manifests {
	m := render(t, "smeshery", flags+upgradeOf(t, installed))
	maps.DeleteFunc(m, func(_ string, o object) bool { return o.at("metadata", "labels", component) != "check" })
	return m
}

// runChecks runs the command of each such pod with its ConfigMap and nothing else. It returns the errors by pod.
func runChecks(t *testing.T, hooks manifests) map[string]string {
	require.NotEmpty(t, hooks.kind("Pod"))
	failed := make(map[string]string)
	for _, pod := range hooks.kind("Pod") {
		dir := t.TempDir()
		name := pod.at("metadata", "name").(string)
		mountConfig(t, hooks["ConfigMap/"+name], dir, strings.NewReplacer("/secrets", dir+"/secrets", "/data", dir))
		check := exec.CommandContext(t.Context(), program)
		for _, arg := range pod.list("spec", "containers")[0]["args"].([]any) {
			check.Args = append(check.Args, strings.Replace(arg.(string), "=/config/", "="+dir+"/", 1))
		}
		if out, err := check.CombinedOutput(); err != nil {
			failed[name] = string(out)
		}
	}
	return failed
}

func TestConfigCheck_AcceptsEachInstallationWithoutItsSecrets(t *testing.T) {
	for name, flags := range installations {
		require.Empty(t, runChecks(t, checks(t, nil, flags)), name)
	}
	for mode, flags := range everything {
		require.Empty(t, runChecks(t, checks(t, nil, flags)), mode)
	}
}

func TestConfigCheck_NamesTheMistake(t *testing.T) {
	for _, mode := range []string{"single", "split"} {
		flags := installations["split"] + " --set mode=" + mode
		installed := render(t, "smeshery", flags)
		for mistake, expected := range map[string]string{
			"config.smeshery.retain-epoch=3":        "retain-epoch",
			"config.smeshery.lease-ttl=1h":          "expected 1s to 1m",
			"config.smeshery.webhook-heartbeat=-1h": "webhook-heartbeat",
			"extraArgs={--log-levl=debug}":          "log-levl",
		} {
			hooks := checks(t, installed, flags+" --set "+mistake)
			failed := runChecks(t, hooks)
			require.Len(t, failed, len(hooks.kind("Pod")), mistake)
			for _, text := range failed {
				require.Contains(t, text, expected)
			}
		}
	}
}

func TestConfigCheck_RunsForWhatHasChangedOrFailed(t *testing.T) {
	flags := installations["split"]
	installed := render(t, "smeshery", flags)
	checked := func(values string) []string {
		return slices.Sorted(maps.Keys(checks(t, installed, flags+" --set "+values)))
	}
	ofState := []string{"ConfigMap/n-check-state", "Pod/n-check-state"}
	require.Empty(t, checked("podLabels.a=b"))
	require.Equal(t, ofState, checked("services.state.image.tag=rebuilt"))
	require.Equal(t, ofState, checked("services.state.extraEnv[0].name=A"))
	installed["Pod/n-check-state"] = checks(t, nil, flags)["Pod/n-check-state"]
	require.Equal(t, ofState, checked("podLabels.a=b"))
}

// A hook that waited for an object of its own upgrade would wait for ever.
func TestConfigCheck_NeedsNothingThatTheUpgradeCreates(t *testing.T) {
	flags := installations["split"]
	installed := render(t, "smeshery", flags)
	flags += " --set resources.requests.memory=64Gi,volumes[0].name=new,volumes[0].secret.secretName=new," +
		"extraEnvFrom[0].secretRef.name=new,extraEnv[0].name=A,extraEnv[0].valueFrom.configMapKeyRef.name=new"
	pod := checks(t, installed, flags)["Pod/n-check-state"]["spec"].(object)
	require.Equal(t, "n", pod["serviceAccountName"])
	require.Nil(t, pod["priorityClassName"])
	require.Len(t, pod.list("volumes"), 1)
	container := pod.list("containers")[0]
	require.Equal(t, "32Mi", container.at("resources", "requests", "memory"))
	require.Equal(t, true, container.list("envFrom")[0].at("secretRef", "optional"))
	require.Equal(t, true, container.list("env")[0].at("valueFrom", "configMapKeyRef", "optional"))

	renamed := checks(t, installed, flags+",serviceAccount.name=new")
	require.Nil(t, renamed["Pod/n-check-state"].at("spec", "serviceAccountName"))
}

func TestUpgrade_KeepsAConfigMapWhileAPodMountsIt(t *testing.T) {
	flags := installations["split"] + " --no-hooks"
	installed := render(t, "smeshery", flags)
	old := installed.configMap("state")
	oldName := "ConfigMap/" + old.at("metadata", "name").(string)
	flags += " --set config.smeshery.retain-epochs=7"
	withoutPods := render(t, "smeshery", flags+upgradeOf(t, installed))
	require.NotContains(t, withoutPods, oldName)

	pod := installed.podTemplates()["state"]
	pod["metadata"].(object)["name"] = "n-state-0"
	installed["Pod/n-state-0"] = object{
		"apiVersion": "v1", "kind": "Pod", "metadata": pod["metadata"], "spec": pod["spec"],
	}
	upgraded := render(t, "smeshery", flags+upgradeOf(t, installed))
	require.Equal(t, old, upgraded[oldName])
	require.Contains(t, upgraded.configMap("state").at("data", "config.json"), `"retain-epochs":7`)
	require.Len(t, upgraded, len(withoutPods)+1)
}
