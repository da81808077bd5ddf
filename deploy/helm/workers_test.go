//go:build helm

package helm

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

const workerNamespace = "default-n-workers"

// permitted lists the rules of a policy for ingress or egress, as NAMESPACE/COMPONENT:PORT.
func permitted(policy object, direction string) (out []string) {
	for _, rule := range policy.list("spec", direction) {
		peers := append(rule.list("from"), rule.list("to")...)
		for _, port := range rule.list("ports") {
			if len(peers) == 0 {
				out = append(out, fmt.Sprint("*:", port["port"]))
			}
			for _, peer := range peers {
				namespace, _ := peer.at("namespaceSelector", "matchLabels", "kubernetes.io/metadata.name").(string)
				pods, _ := peer.at("podSelector", "matchLabels", component).(string)
				out = append(out, fmt.Sprintf("%s/%s:%v", namespace, pods, port["port"]))
			}
		}
	}
	return out
}

func TestChart_WorkersReachOnlyTheirListener(t *testing.T) {
	m := render(t, "smeshery", installations["operator"])
	all := m["NetworkPolicy/n-workers"]
	require.Equal(t, workerNamespace, all.at("metadata", "namespace"))
	require.Empty(t, all.at("spec", "podSelector"))
	require.Equal(t, []any{"Ingress", "Egress"}, all.at("spec", "policyTypes"))
	require.Equal(t, []string{"*:53", "*:53", "default/activation:9097"}, permitted(all, "egress"))
	require.Equal(t, []string{workerNamespace + "/:9097"}, permitted(m["NetworkPolicy/n-activation"], "ingress"))
	require.Equal(t, ":9097", m.settings(t, "activation").at("smeshery", "worker-listener"))
	for _, name := range []string{"storage-workers", "gpu-workers", "k2pow-workers"} {
		require.Equal(t, workerNamespace, m["PodTemplate/n-"+name].at("metadata", "namespace"))
		require.Contains(t, m.pods()[name].list("containers")[0]["args"], "n-workers.default.svc:9097")
	}
	for _, secret := range m.kind("Secret") {
		require.NotEqual(t, workerNamespace, secret.at("metadata", "namespace"))
	}
}

func TestChart_NodeNamesTheServiceOfGPUWorkers(t *testing.T) {
	m := render(t, "smeshery", installations["operator"])
	require.Equal(t, []any{"n-gpu-workers"}, m.settings(t, "activation").at("smeshery", "gpu-workers"))
	m = render(t, "smeshery", installations["operator"]+" --set-json config.smeshery.gpu-workers=[]")
	require.Empty(t, m.settings(t, "activation").at("smeshery", "gpu-workers"))
}

func TestChart_OnlyStorageWorkersReachOtherWorkers(t *testing.T) {
	m := render(t, "smeshery", installations["operator"])
	gpu, storage := m["NetworkPolicy/n-gpu-workers"], m["NetworkPolicy/n-storage-workers"]
	require.Equal(t, []string{"/storage-workers:9096"}, permitted(gpu, "ingress"))
	require.Empty(t, permitted(gpu, "egress"))
	require.Equal(t, []string{"/storage-workers:9098"}, permitted(storage, "ingress"))
	require.Equal(t, []string{"/gpu-workers:9096", "/storage-workers:9098"}, permitted(storage, "egress"))
	require.Subset(t, m.pods()["storage-workers"].list("containers")[0]["args"],
		[]any{"--copy-listener=:9098", "--remote-k2pow=cluster"})

	service := m["Service/n-gpu-workers"]
	require.Equal(t, "None", service.at("spec", "clusterIP"))
	require.Equal(t, "gpu", service.at("spec", "selector", "smeshery.io/role"))
	for _, o := range []object{gpu, storage, service} {
		require.Equal(t, workerNamespace, o.at("metadata", "namespace"))
	}
}

func TestChart_PrometheusReachesTheWorkers(t *testing.T) {
	for flags, expected := range map[string]string{
		"": "monitoring/:9090",
		"--set networkPolicy.metricsFrom[0].podSelector.matchLabels.app=prometheus": "default/:9090",
	} {
		m := render(t, "smeshery", installations["datacenter"]+" "+flags)
		require.Equal(t, []string{expected}, permitted(m["NetworkPolicy/n-workers"], "ingress"))
		monitor := m["ServiceMonitor/n-metrics"]
		require.Contains(t, monitor.at("spec", "namespaceSelector", "matchNames"), workerNamespace)
	}
}

func TestChart_AdmitsOtherMachinesOnlyOnRequest(t *testing.T) {
	require.NotContains(t, render(t, "smeshery", installations["split"]), "Service/n-workers")
	m := render(t, "smeshery", installations["split"]+" --set identities.count=1,workers.service.type=NodePort")
	require.Equal(t, "activation", m["Service/n-workers"].at("spec", "selector", component))
	require.Equal(t, []string{"*:9097"}, permitted(m["NetworkPolicy/n-activation"], "ingress"))
}

func TestDatacenter_NoTokenDependsOnOneMachine(t *testing.T) {
	m := render(t, "smeshery", installations["datacenter"])
	for _, name := range []string{"Deployment/n-operator", "Deployment/n-api-gateway", "StatefulSet/n-nats-server"} {
		require.Greater(t, m[name].at("spec", "replicas"), 1, name)
		spread := m[name].list("spec", "template", "spec", "topologySpreadConstraints")
		require.Equal(t, "DoNotSchedule", spread[0]["whenUnsatisfiable"], name)
	}
	avoided := m["Deployment/n-activation"].list("spec", "template", "spec", "affinity", "podAntiAffinity",
		"requiredDuringSchedulingIgnoredDuringExecution")
	require.Len(t, avoided, 1)
	require.Subset(t, m["StatefulSet/n-activation-replica"].at("spec", "template", "metadata", "labels"),
		avoided[0].at("labelSelector", "matchLabels"))
}

func TestChart_InvitationsNameTheService(t *testing.T) {
	for flags, address := range map[string]string{
		"": "n-workers.default.svc:9097",
		"--set config.smeshery.worker-addresses={farm.example:31000}": "farm.example:31000",
	} {
		m := render(t, "smeshery", installations["operator"]+" "+flags)
		require.Equal(t, []any{address}, m.settings(t, "activation").at("smeshery", "worker-addresses"))
	}
}

func TestChart_OnlyTheNamespaceOfWorkersPermitsHostPaths(t *testing.T) {
	levels := make(map[any]any)
	for _, o := range render(t, "smeshery", installations["operator"]).kind("Namespace") {
		levels[o.at("metadata", "name")] = o.at("metadata", "labels", "pod-security.kubernetes.io/enforce")
	}
	require.Equal(t, map[any]any{workerNamespace: "privileged", "default-n-keys": "restricted"}, levels)
}

func TestChart_WorkersGetOtherSELinuxTypesOnlyOnRequest(t *testing.T) {
	for flags, expected := range map[string]struct{ level, types string }{
		"": {"restricted", `in ["container_t"]`},
		"--set operator.seLinuxTypes={container_device_t}": {"privileged", `in ["container_device_t","container_t"]`},
	} {
		m := render(t, "smeshery", installations["operator"]+" --set-json operator.hostDirectories=[] "+flags)
		labels := m["Namespace/"+workerNamespace].at("metadata", "labels")
		require.Subset(t, labels, map[string]any{"pod-security.kubernetes.io/enforce": expected.level})
		require.Contains(t, fmt.Sprint(m.kind("ValidatingAdmissionPolicy")), expected.types)
	}
}
