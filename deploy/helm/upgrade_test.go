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

// upgradeOf returns the flags with which helm renders an upgrade of the installed objects.
func upgradeOf(t *testing.T, installed manifests) string {
	return " --kubeconfig " + os.DevNull + " --kube-apiserver " + serve(t, installed) + " --is-upgrade --dry-run=server"
}

// serve returns the URL of as much of an API server as the function lookup of Helm needs.
func serve(t *testing.T, installed manifests) string {
	plural := func(kind string) string { return strings.ToLower(kind) + "s" }
	resource := func(kind string) object { return object{"kind": kind, "name": plural(kind), "namespaced": true} }
	replies := map[string]object{
		"/api/v1": {"resources": []object{resource("Secret"), resource("PersistentVolumeClaim")}},
	}
	replies["/api/v1/namespaces/default/persistentvolumeclaims"] = object{
		"apiVersion": "v1", "kind": "PersistentVolumeClaimList", "items": installed.kind("PersistentVolumeClaim"),
	}
	const extensions = "/apis/apiextensions.k8s.io/v1"
	replies[extensions] = object{"resources": []object{{"kind": definitionKind, "name": plural(definitionKind)}}}
	for kind, path := range map[string]string{"Secret": "/api/v1/namespaces/default", definitionKind: extensions} {
		for _, o := range installed.kind(kind) {
			replies[path+"/"+plural(kind)+"/"+o.at("metadata", "name").(string)] = o
		}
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
