//go:build helm

package helm

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestUpgrade_StopsOnlyIncompatibleServices(t *testing.T) {
	const split = "--set mode=split,operator.enabled=true"
	for name, c := range map[string]struct {
		flags, owner string
		compatible   bool
		stopped      []string
	}{
		"from 0.2.0": {flags: split, owner: "n", stopped: []string{
			"n-activation", "n-activation-replica", "n-api-gateway", "n-consensus", "n-gossip", "n-operator",
			"n-post-worker", "n-state",
		}},
		"from this release":            {flags: split, owner: "n", compatible: true},
		"a single pod stops by itself": {flags: "--set mode=single", owner: "n"},
		"workloads of another release": {flags: split, owner: "other"},
	} {
		t.Run(name, func(t *testing.T) {
			installed := render(t, "smeshery", c.flags)
			for _, o := range installed {
				if annotations, ok := o.at("metadata", "annotations").(object); ok {
					annotations["meta.helm.sh/release-name"] = c.owner
					if !c.compatible {
						delete(annotations, "smeshery.io/compatible-from")
					}
				}
			}
			upgrade := render(t, "smeshery", c.flags+upgradeOf(t, installed))

			var stopped []string
			for key, hook := range upgrade {
				if workload, isHook := strings.CutPrefix(key, preUpgrade); isHook {
					stopped = append(stopped, hook.at("metadata", "name").(string))
					require.Equal(t, 0, hook.at("spec", "replicas"))
					require.Equal(t, installed[workload]["spec"], upgrade[workload]["spec"], "it is created again")
				}
			}
			require.ElementsMatch(t, c.stopped, stopped)
		})
	}
}

// Kubernetes refuses any change of a claim template, and release 0.2.0 gave them no annotations.
func TestUpgrade_LeavesClaimTemplatesAsTheyAre(t *testing.T) {
	for _, annotated := range []bool{false, true} {
		flags := installations["network-services"]
		installed := render(t, "smeshery", flags)
		for _, set := range installed.kind("StatefulSet") {
			if !annotated {
				set.list("spec", "volumeClaimTemplates")[0]["metadata"] = object{"name": "data"}
			}
		}
		upgrade := render(t, "smeshery", flags+upgradeOf(t, installed))
		for name, o := range installed {
			before := o.at("spec", "volumeClaimTemplates")
			require.Equal(t, before, upgrade[name].at("spec", "volumeClaimTemplates"), name)
		}
	}
}

func TestUpgrade_RefusesToLeaveTheKeysBehind(t *testing.T) {
	upgrade := upgradeOf(t, render(t, "smeshery", installations["split"]))
	for values, expected := range map[string]string{
		"mode=single":                     "in the other mode",
		"mode=split,fullnameOverride=own": "cannot be changed after the install",
		"mode=split,nameOverride=own":     "cannot be changed after the install",
	} {
		require.Contains(t, refusal(t, "--set "+values+upgrade), expected)
	}
}

// With --reuse-values, the defaults are those of release 0.2.0, which has no defaultRequests.
func TestUpgrade_RefusesTheDefaultsOfTheLastRelease(t *testing.T) {
	require.Contains(t, refusal(t, "--set defaultRequests=null,serviceAccount=null"), "--reset-then-reuse-values")
}

// upgradeOf returns the flags with which helm renders an upgrade of the installed objects.
func upgradeOf(t *testing.T, installed manifests) string {
	return " --kubeconfig " + os.DevNull + " --kube-apiserver " + serve(t, installed) + " --is-upgrade --dry-run=server"
}

// serve returns the URL of as much of an API server as the function lookup of Helm needs.
func serve(t *testing.T, installed manifests) string {
	plural := func(kind string) string { return strings.ToLower(kind) + "s" }
	resource := func(kind string) object { return object{"kind": kind, "name": plural(kind), "namespaced": true} }
	replies := map[string]object{
		"/api/v1":       {"resources": []object{resource("Secret"), resource("PersistentVolumeClaim")}},
		"/apis/apps/v1": {"resources": []object{resource("Deployment"), resource("StatefulSet")}},
	}
	replies["/api/v1/namespaces/default/persistentvolumeclaims"] = object{
		"apiVersion": "v1", "kind": "PersistentVolumeClaimList", "items": installed.kind("PersistentVolumeClaim"),
	}
	for key, o := range installed {
		kind, name, _ := strings.Cut(key, "/")
		replies["/apis/apps/v1/namespaces/default/"+plural(kind)+"/"+name] = o
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		reply, found := replies[r.URL.Path]
		if !found {
			http.NotFound(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(reply)
	}))
	t.Cleanup(server.Close)
	return server.URL
}
