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
			cluster := " --kubeconfig " + os.DevNull + " --kube-apiserver " + serveWorkloads(t, installed)
			upgrade := render(t, "smeshery", c.flags+cluster+" --is-upgrade --dry-run=server")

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

// serveWorkloads returns the URL of as much of an API server as the function lookup of Helm needs.
func serveWorkloads(t *testing.T, installed manifests) string {
	plural := func(kind string) string { return strings.ToLower(kind) + "s" }
	resource := func(kind string) object { return object{"kind": kind, "name": plural(kind), "namespaced": true} }
	replies := map[string]object{
		"/api/v1":       {"resources": []object{resource("Secret"), resource("PersistentVolumeClaim")}},
		"/apis/apps/v1": {"resources": []object{resource("Deployment"), resource("StatefulSet")}},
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
