//go:build helm

package helm

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
)

// upgradeOf returns the flags with which helm renders an upgrade of the installed objects.
func upgradeOf(t *testing.T, installed manifests) string {
	t.Setenv("KUBECACHEDIR", t.TempDir())
	return " --kubeconfig " + os.DevNull + " --kube-apiserver " + serve(t, installed) +
		" --is-upgrade --dry-run=server --disable-openapi-validation"
}

// The kinds that the API server knows, by API version. Helm refuses to render any other.
var servedKinds = map[string][]string{
	"v1": {
		"ConfigMap", "Namespace", "PersistentVolumeClaim", "Pod", "PodTemplate", "Secret", "Service", "ServiceAccount",
	},
	"admissionregistration.k8s.io/v1": {"ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"},
	"apiextensions.k8s.io/v1":         {definitionKind},
	"apps/v1":                         {"Deployment", "StatefulSet"},
	"batch/v1":                        {"Job"},
	"monitoring.coreos.com/v1":        {"PodMonitor", "ServiceMonitor"},
	"networking.k8s.io/v1":            {"Ingress", "NetworkPolicy"},
	"policy/v1":                       {"PodDisruptionBudget"},
	"rbac.authorization.k8s.io/v1":    {"ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding"},
	"scheduling.k8s.io/v1":            {"PriorityClass"},
}

// serve returns the URL of as much of an API server as Helm needs for a dry run with the function lookup.
func serve(t *testing.T, installed manifests) string {
	replies := map[string]object{
		"/version": {"major": "1", "minor": "30", "gitVersion": "v1.30.0"},
		"/api":     {"versions": []string{"v1"}},
	}
	var groups []object
	for apiVersion, kinds := range servedKinds {
		path := "/api/v1"
		if group, version, found := strings.Cut(apiVersion, "/"); found {
			path = "/apis/" + apiVersion
			versions := []object{{"groupVersion": apiVersion, "version": version}}
			groups = append(groups, object{"name": group, "versions": versions, "preferredVersion": versions[0]})
		}
		var resources []object
		for _, kind := range kinds {
			resources = append(resources, addKind(replies, path, kind, installed.kind(kind)))
		}
		replies[path] = object{"groupVersion": apiVersion, "resources": resources}
	}
	replies["/apis"] = object{"groups": groups}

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

// addKind adds the replies for the objects of a kind below an API path, and returns the kind's discovery entry.
func addKind(replies map[string]object, path, kind string, objects []object) object {
	resource := strings.ToLower(kind) + "s"
	namespaced := kind != definitionKind
	if namespaced {
		path += "/namespaces/default"
	}
	path += "/" + resource
	replies[path] = object{"apiVersion": "v1", "kind": kind + "List", "items": objects}
	for _, o := range objects {
		replies[path+"/"+o.at("metadata", "name").(string)] = o
	}
	return object{"kind": kind, "name": resource, "namespaced": namespaced}
}
