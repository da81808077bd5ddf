//go:build helm

package helm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestChart_ConventionsReachEveryPodAndObject(t *testing.T) {
	for mode, flags := range everything {
		m := render(t, "smeshery", flags+" -f testdata/cluster/conventions.yaml")
		for name, template := range m.podTemplates() {
			t.Run(mode+"/"+name, func(t *testing.T) { checkPodConventions(t, name, template) })
		}
		for name, o := range m {
			t.Run(mode+"/"+name, func(t *testing.T) { checkObjectConventions(t, o) })
		}
		require.Equal(t, "d", m["ServiceAccount/ours"].at("metadata", "annotations", "role"))
		require.Empty(t, m.kind("PriorityClass"))
	}
}

func checkPodConventions(t *testing.T, name string, template object) {
	require.Subset(t, template.at("metadata", "labels"), object{"team": "a", "tier": "b"})
	require.Equal(t, "c", template.at("metadata", "annotations", "note"))
	pod := template["spec"].(object)
	require.Subset(t, pod["nodeSelector"], object{"rack": "7"})
	require.Subset(t, pod, object{
		"priorityClassName": "high", "runtimeClassName": "sandbox", "dnsPolicy": "None", "hostUsers": false,
		"imagePullSecrets": []any{object{"name": "mirror"}, object{"name": "registry"}},
	})
	for _, key := range []string{"tolerations", "dnsConfig", "hostAliases"} {
		require.NotEmpty(t, pod[key], key)
	}
	require.NotNil(t, pod.at("affinity", "nodeAffinity"))
	require.Equal(t, "zone", pod.list("topologySpreadConstraints")[0]["topologyKey"])
	require.Subset(t, pod["securityContext"], object{"runAsNonRoot": true, "supplementalGroups": []any{7}})
	require.NotContains(t, pod["securityContext"], "runAsUser", "the cluster may assign it")

	isWorker := strings.HasSuffix(name, "-workers")
	require.Equal(t, name != "operator" && !isWorker, pod["serviceAccountName"] == "ours")
	ends := name == "migrate" || name == "test"
	require.Contains(t, namesOf(pod.list("volumes")), "trust")
	require.Equal(t, !isWorker, slices.Contains(namesOf(pod.list("volumes")), "password"))
	require.Equal(t, !ends, slices.Contains(namesOf(pod.list("containers")), "sidecar"))

	main := pod.list("containers")[0]
	require.Equal(t, runsTheNode(name, main), strings.Contains(fmt.Sprint(main), "--log-level=debug"))
	require.Nil(t, main["livenessProbe"])
	if main["startupProbe"] != nil {
		require.Equal(t, 9, main.at("startupProbe", "failureThreshold"))
	}
	for _, c := range pod.containers() {
		if c["name"] != "sidecar" {
			checkContainerConventions(t, c, isWorker)
		}
	}
}

func runsTheNode(name string, container object) bool {
	args, _ := container["args"].([]any)
	isPlainRun := len(args) > 1 && args[0] == "run" && strings.HasPrefix(args[1].(string), "--")
	isWorker := name == "storage-workers" || name == "k2pow-workers"
	return isWorker || isPlainRun && !slices.Contains(networkServices, name)
}

func checkContainerConventions(t *testing.T, c object, isWorker bool) {
	require.Regexp(t, `^mirror\.example/smeshery`, c["image"])
	require.Subset(t, c.at("resources", "limits"), object{"cpu": 2, "memory": "1G"})
	require.Equal(t, "7m", c.at("resources", "requests", "cpu"))
	require.Regexp(t, `^(1G|\d{1,3}Mi)$`, c.at("resources", "requests", "memory"), "it is at most the limit")
	require.Subset(t, c["securityContext"], object{"readOnlyRootFilesystem": false, "allowPrivilegeEscalation": false})
	require.Subset(t, c.list("env"), []object{
		{"name": "TZ", "value": "UTC"}, {"name": "HTTPS_PROXY", "value": "http://proxy.example:3128"},
	})
	require.Contains(t, fmt.Sprint(c["env"]), "name:NO_PROXY value:.example,.svc")
	require.Equal(t, !isWorker, c["envFrom"] != nil)
	require.Contains(t, namesOf(c.list("volumeMounts")), "trust")
	require.Equal(t, !isWorker, slices.Contains(namesOf(c.list("volumeMounts")), "password"))
}

func checkObjectConventions(t *testing.T, o object) {
	require.Subset(t, o.at("metadata", "labels"), object{"team": "a", "app.kubernetes.io/managed-by": "Helm"})
	require.Contains(t, o.at("metadata", "labels"), "helm.sh/chart")
	switch o["kind"] {
	case "Deployment", "StatefulSet":
		require.Equal(t, "true", o.at("metadata", "annotations", "reload"))
		require.Equal(t, 0, o.at("spec", "revisionHistoryLimit"))
		selector := o.at("spec", "selector", "matchLabels").(object)
		delete(selector, "smeshery.io/keys")
		require.Equal(t, object{
			"app.kubernetes.io/name": "smeshery", "app.kubernetes.io/instance": "n",
			component: o.at("metadata", "labels", component),
		}, selector, "a selector cannot be changed")
		for _, claim := range o.list("spec", "volumeClaimTemplates") {
			require.Equal(t, "fast", claim.at("spec", "storageClassName"))
			require.Nil(t, claim.at("metadata", "labels"), "a claim template cannot be changed")
		}
	case "PersistentVolumeClaim":
		require.Equal(t, "fast", o.at("spec", "storageClassName"))
	case "Service":
		require.Equal(t, "e", o.at("metadata", "labels", "kind"))
		require.Equal(t, "f", o.at("metadata", "annotations", "pool"))
		require.Equal(t, "PreferDualStack", o.at("spec", "ipFamilyPolicy"))
	case "Ingress":
		require.Equal(t, "public", o.at("spec", "ingressClassName"))
	}
}

func namesOf(objects []object) (names []any) {
	for _, o := range objects {
		names = append(names, o["name"])
	}
	return names
}

func TestChart_EachKindOfPodHasItsOwnValues(t *testing.T) {
	paths := map[string]string{
		"state": "services.state", "postgres": "postgres.server",
		"nats": "nats.server", "operator": "operator", "storage-workers": "operator.storageWorkers",
		"gpu-workers": "operator.gpuWorkers", "k2pow-workers": "operator.k2powWorkers", "migrate": "migration",
		"test": "test", "certifier": "networkServices.certifier",
		"poet-main": "networkServices.poets", "poet-late": "networkServices.poets",
		"bootnode-0": "networkServices.bootnodes", "bootnode-1": "networkServices.bootnodes",
	}
	flags := everything["split"] + " -f testdata/cluster/conventions.yaml"
	for _, path := range paths {
		flags += fmt.Sprintf(" --set %[1]s.podLabels.tier=%[1]s,%[1]s.resources.limits.cpu=3,%[1]s.image.tag=own"+
			",%[1]s.extraArgs={--own},%[1]s.volumes[0].name=own,%[1]s.volumes[0].configMap.name=own", path)
	}
	m := render(t, "smeshery", flags)
	for name, template := range m.podTemplates() {
		path, hasOwn := paths[name]
		main := template.list("spec", "containers")[0]
		require.Equal(t, hasOwn, template.at("metadata", "labels", "tier") == path, name)
		require.Equal(t, hasOwn, main.at("resources", "limits", "cpu") == 3, name)
		require.Equal(t, "1G", main.at("resources", "limits", "memory"), name)
		require.Equal(t, hasOwn, strings.HasSuffix(main["image"].(string), ":own"), name)
		require.Equal(t, hasOwn, strings.Contains(fmt.Sprint(main), "--own"), name)
		require.Equal(t, hasOwn, slices.Contains(namesOf(template.list("spec", "volumes")), "own"), name)
		require.Contains(t, namesOf(template.list("spec", "volumes")), "trust", name)
	}
}

func TestChart_Images(t *testing.T) {
	const split = "mode=split,"
	for _, c := range []struct{ values, pod, expected string }{
		{"image.registry=a.example/b", "node", "a.example/b/smeshery-full"},
		{"image.registry=a.example/b,global.imageRegistry=mirror:5000", "node", "mirror:5000/b/smeshery-full"},
		{"image.registry=a.example,image.repository=b/node", "node", "a.example/b/node"},
		{"image.registry=a.example,image.repository=b.example/smeshery", "node", "b.example/smeshery-full"},
		{"image.repository=b.example/smeshery-full", "node", "b.example/smeshery-full"},
		{split + "image.repository=b.example/node", "state", "b.example/node"},
		{split + "image.repository=b.example/node", "postgres", "b.example/node-full"},
		{split + "operator.enabled=true,operator.image.repository=b.example/c", "operator", "b.example/c"},
	} {
		pod := render(t, "smeshery", "--set image.tag=t,"+c.values).pods()[c.pod]
		require.Equal(t, c.expected+":t", pod.list("containers")[0]["image"], c.values)
	}
}

func TestChart_ReplicasAndTheirBudgets(t *testing.T) {
	const replicas = "--set mode=split,replicaCount=3,services.state.replicaCount=1,services.gossip.replicas=4"
	m := render(t, "smeshery", replicas+",services.gossip.podDisruptionBudget.minAvailable=2,strategy.type=Recreate")
	for name, expected := range map[string]int{
		"Deployment/n-consensus": 3, "Deployment/n-state": 1, "StatefulSet/n-gossip": 4, "StatefulSet/n-nats-server": 1,
	} {
		require.Equal(t, expected, m[name].at("spec", "replicas"), name)
	}
	require.Equal(t, object{"type": "Recreate"}, m["Deployment/n-state"].at("spec", "strategy"))
	require.Nil(t, m["PodDisruptionBudget/n-state"])
	require.Equal(t, 1, m["PodDisruptionBudget/n-consensus"].at("spec", "maxUnavailable"))
	require.Equal(t, 2, m["PodDisruptionBudget/n-gossip"].at("spec", "minAvailable"))
	require.Nil(t, m["PodDisruptionBudget/n-gossip"].at("spec", "maxUnavailable"))

	require.Empty(t, render(t, "smeshery", replicas+",podDisruptionBudget.enabled=false").kind("PodDisruptionBudget"))
	require.Contains(t, render(t, "smeshery", "--set podDisruptionBudget.enabled=true"), "PodDisruptionBudget/n-node")
}

func TestChart_AccountsAndObjectsOfTheUser(t *testing.T) {
	m := render(t, "smeshery", installations["operator"]+" --set global.rbac.create=false,serviceAccount.create=false"+
		",operator.serviceAccount.create=false,operator.serviceAccount.name=theirs"+
		",prometheus.servicemonitor.enabled=true"+
		` --set-json extraObjects=[{"kind":"ConfigMap","metadata":{"name":"{{.Release.Name}}-more"}}]`)
	for _, kind := range []string{"ServiceAccount", "Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding"} {
		require.Empty(t, m.kind(kind))
	}
	require.Equal(t, "default", m.pods()["state"]["serviceAccountName"])
	require.Equal(t, "theirs", m.pods()["operator"]["serviceAccountName"])
	for _, policy := range []string{"smeshery.default.n", "smeshery.default.n.pods"} {
		require.Contains(t, fmt.Sprint(m["ValidatingAdmissionPolicy/"+policy]), "serviceaccount:default:theirs'")
	}
	require.Contains(t, m, "ConfigMap/n-more")
	require.Contains(t, m, "ServiceMonitor/n-metrics")
}

// The alerts find the volumes and the backups of Postgres by this label.
func TestChart_NamesItsPostgresForPrometheus(t *testing.T) {
	const external = ",postgres.ownerSecret=db-app,postgres.url=postgres://"
	for values, label := range map[string]string{
		"":                               "default/n-postgres",
		external + "db-rw:5432/smeshery": "default/db",
		external + "db-rw.databases.svc/smeshery": "databases/db",
	} {
		m := render(t, "smeshery", "--set mode=split,serviceMonitor.enabled=true"+values)
		require.Contains(t, fmt.Sprint(m["ServiceMonitor/n-metrics"]), "replacement:"+label+" ")
		if isCloudNativePG := values != ""; isCloudNativePG {
			require.Contains(t, fmt.Sprint(m["PodMonitor/n-metrics"]), "replacement:"+label+" ")
		} else {
			require.Empty(t, m.kind("PodMonitor"))
		}
	}
}

func TestChart_MergesCommonValuesWithItsOwn(t *testing.T) {
	m := render(t, "smeshery",
		installations["conventions"]+" --set containerSecurityContext.readOnlyRootFilesystem=false")
	for name, pod := range m.pods() {
		worker := strings.HasSuffix(name, "-workers")
		require.Equal(t, []any{7}, pod.at("securityContext", "supplementalGroups"), name)
		require.NotNil(t, pod["dnsConfig"], name)
		require.Contains(t, fmt.Sprint(pod["affinity"]), "noisy", name)
		for _, c := range pod.containers() {
			require.Equal(t, false, c.at("securityContext", "readOnlyRootFilesystem"), name)
			require.Contains(t, c.list("env"), object{"name": "TZ", "value": "UTC"}, name)
			require.Equal(t, !worker, strings.Contains(fmt.Sprint(c["env"]), "secretKeyRef"), name)
			require.Equal(t, !worker, c["envFrom"] != nil, name)
		}
	}
	for _, o := range slices.Concat(m.kind("Deployment"), m.kind("StatefulSet"), m.kind("Job")) {
		require.Equal(t, "a", o.at("metadata", "labels", "team"))
		require.Subset(t, o.at("spec", "template", "metadata", "labels"), object{"team": "a", "tier": "b"})
		require.Nil(t, o.at("spec", "selector", "matchLabels", "team"), "a selector cannot be changed")
	}

	state := m.pods()["state"]
	require.Len(t, state.list("affinity", "podAntiAffinity", "preferredDuringSchedulingIgnoredDuringExecution"), 2)
	require.NotNil(t, m.pods()["activation"].at("affinity", "podAffinity"))
	spread := state.list("topologySpreadConstraints")[0]
	require.Equal(t, "zone", spread["topologyKey"])
	require.Equal(t, "state", spread.at("labelSelector", "matchLabels", component))
	require.Contains(t, state.list("containers")[0]["image"], "@sha256:aaaa")
	require.Contains(t, m.pods()["postgres"].list("containers")[0]["image"], "@sha256:bbbb")
	require.Equal(t, []any{"192.0.2.0/24"}, m["Service/n-api"].at("spec", "loadBalancerSourceRanges"))
}

func TestChart_NodeWithoutIdentities(t *testing.T) {
	for mode, name := range map[string]string{"single": "node", "split": "activation"} {
		m := render(t, "smeshery", installations["no-identities"]+" --set mode="+mode)
		checkSettings(t, m)
		require.Equal(t, false, m.settings(t, name).at("smeshing", "smeshing-start"))
		require.Equal(t, 0, m.settings(t, name).at("smeshery", "identities"))
	}
}

func TestChart_IngressesLeadToServices(t *testing.T) {
	m := render(t, "smeshery", installations["network-services"]+" "+installations["conventions"]+
		" --set networkServices.bootstrap.ingress.host=b.example,networkServices.certifier.ingress.host=c.example"+
		",networkServices.bootstrap.service.type=ClusterIP")
	ports := make(map[any]any)
	for _, ingress := range m.kind("Ingress") {
		rule := ingress.list("spec", "rules")[0]
		require.Equal(t, []any{rule["host"]}, ingress.list("spec", "tls")[0]["hosts"])
		backend := rule.list("http", "paths")[0].at("backend", "service").(object)
		for _, p := range m["Service/"+backend["name"].(string)].list("spec", "ports") {
			if p["name"] == backend.at("port", "name") {
				ports[rule["host"]] = p["port"]
			}
		}
	}
	require.Equal(t, map[any]any{
		"api.example": 9070, "grpc.example": 9092, "poet.example": 10010, "b.example": 8080, "c.example": 8080,
	}, ports)
	require.Equal(t, 0, m.settings(t, "bootstrap").at("smeshery", "bootstrap-bandwidth"))
	require.Equal(t, 0, m.settings(t, "poet-main").at("smeshery", "poet-registrations"))
	require.Nil(t, m.settings(t, "poet-late").at("smeshery", "poet-registrations"))
}

func TestChart_PublicServicesKeepTheirLimitsBesideIngresses(t *testing.T) {
	m := render(t, "smeshery", installations["network-services"]+" "+installations["conventions"]+
		" --set networkServices.bootstrap.ingress.host=b.example,networkServices.poets.service.type=NodePort")
	require.Nil(t, m.settings(t, "bootstrap").at("smeshery", "bootstrap-bandwidth"))
	require.Nil(t, m.settings(t, "poet-main").at("smeshery", "poet-registrations"))
}
