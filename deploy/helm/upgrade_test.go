//go:build helm

package helm

import (
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"maps"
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

// hooks returns the workloads that Helm stops before it upgrades the installed objects.
func hooks(t *testing.T, installed manifests, flags string) (names []string) {
	// Each has the name of the workload that it replaces, so they cannot be in one map with the release.
	out, err := template("smeshery", flags+upgradeOf(t, installed)).Output()
	require.NoError(t, err)
	for document := range strings.SplitSeq(string(out), "---\n") {
		if !strings.HasPrefix(document, "# Source: smeshery/templates/upgrade.yaml") {
			continue
		}
		for name, o := range decode(t, []byte(document)) {
			require.Equal(t, "pre-upgrade", o.at("metadata", "annotations", "helm.sh/hook"), name)
			names = append(names, name)
		}
	}
	return names
}

// withPostgresPod adds the pod that the StatefulSet of Postgres has created.
func withPostgresPod(m manifests) manifests {
	m["Pod/n-postgres-0"] = object{
		"apiVersion": "v1", "kind": "Pod", "metadata": object{"name": "n-postgres-0"}, "spec": m.pods()["postgres"],
	}
	return m
}

func TestUpgrade_StopsAllServicesOnlyForOtherVersions(t *testing.T) {
	flags := installations["network-services"]
	installed := withPostgresPod(render(t, "smeshery", flags))
	require.Empty(t, hooks(t, installed, flags+" --set image.tag=rebuilt,podLabels.a=b"))
	require.ElementsMatch(t, []string{
		"Deployment/n-activation", "StatefulSet/n-activation-replica", "Deployment/n-api-gateway",
		"Deployment/n-bootstrap", "Deployment/n-consensus", "StatefulSet/n-gossip", "Deployment/n-state",
		"StatefulSet/n-nats-server",
	}, hooks(t, installed, flags+" --set image.tag=9.0.0"))
}

// Kubernetes cannot remove the claims from a StatefulSet, so the one without them has another name.
func TestUpgrade_ReplacesTheNATSServersThatHadVolumes(t *testing.T) {
	flags := installations["split"] + " --set nats.streamReplicas=1,nats.server.storage=8Gi,nats.server.storageClass=a"
	installed := withPostgresPod(render(t, "smeshery", flags))
	old := installed["StatefulSet/n-nats-server"]
	require.Nil(t, old.at("spec", "volumeClaimTemplates"))
	delete(installed, "StatefulSet/n-nats-server")
	old["metadata"].(object)["name"] = "n-nats"
	old.at("metadata", "annotations").(object)["smeshery.io/versions"] = "earlier"
	installed["StatefulSet/n-nats"] = old
	require.ElementsMatch(t, []string{"StatefulSet/n-nats"}, hooks(t, installed, flags))
}

// Its Secret has no certificate for Postgres, and the pod of Postgres would not restart by itself.
func TestUpgrade_TurnsOnTheTLSOfPostgres(t *testing.T) {
	flags := installations["split"]
	installed := withPostgresPod(render(t, "smeshery", flags))
	installed["Pod/n-postgres-0"]["spec"] = object{"volumes": []object{{"name": "secrets"}}}
	require.ElementsMatch(t, []string{"StatefulSet/n-postgres"}, hooks(t, installed, flags))

	var version struct {
		Seed        string            `json:"seed"`
		Pairs       map[string]string `json:"pairs"`
		Authorities map[string]string `json:"authorities"`
	}
	require.NoError(t, json.Unmarshal(entry(t, installed[credentials], "version-1"), &version))
	maps.DeleteFunc(version.Pairs, func(name, _ string) bool { return strings.HasPrefix(name, "postgres") })
	delete(version.Authorities, "postgres-ca.crt")
	raw, err := json.Marshal(version)
	require.NoError(t, err)
	installed[credentials]["data"].(object)["version-1"] = base64.StdEncoding.EncodeToString(raw)
	delete(installed, "Pod/n-postgres-0")
	m := render(t, "smeshery", flags+upgradeOf(t, installed))
	for key, value := range m[credentials]["data"].(object) {
		isNew := key == "version-1" || strings.HasPrefix(key, "postgres")
		require.Equal(t, isNew, value != installed[credentials].at("data", key), key)
	}
	server := secretFiles(m.pods()["postgres"])
	files := map[string]string{"tls.crt": server["postgres.crt"], "tls.key": server["postgres.key"]}
	for _, client := range []string{"state", "migrate"} {
		ca := secretFiles(m.pods()[client])["postgres-ca.crt"]
		require.NoError(t, verify(t, m, files, ca, "n-postgres.default.svc", x509.ExtKeyUsageServerAuth))
	}
	require.Contains(t, m.settings(t, "state").at("smeshery", "database"), "sslmode=verify-full")
}

func TestUpgrade_StopsNothingForServersThatMayLackTLS(t *testing.T) {
	flags := installations["external-servers"]
	installed := render(t, "smeshery", flags)
	delete(installed["Deployment/n-state"].at("metadata", "annotations").(object), "smeshery.io/versions")
	for without, optOut := range map[string]string{
		"postgres.caSecret=": "postgres.url=postgres://db/node?sslmode=disable",
		"nats.caSecret=":     "nats.url=nats://a:4222?tls=disable",
	} {
		require.Contains(t, refusal(t, flags+" --set "+without+upgradeOf(t, installed)), "now requires verified TLS")
		require.Contains(t, hooks(t, installed, flags+" --set "+without+","+optOut), "Deployment/n-state")
	}
}
