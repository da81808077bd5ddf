//go:build helm

package helm

import (
	"crypto/x509"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const credentials = "Secret/n-credentials"

// rotation returns a release before a rotation, and after each of its three steps.
func rotation(t *testing.T) []manifests {
	flags := installations["datacenter"]
	steps := []manifests{render(t, "smeshery", flags)}
	for i, versions := range []string{"{1,2}", "{2,1}", "{2}"} {
		steps = append(steps, render(t, "smeshery", flags+" --set credentialVersions="+versions+upgradeOf(t, steps[i])))
	}
	return steps
}

func TestRotation_ReplacesEverythingWithoutARestart(t *testing.T) {
	steps := rotation(t)
	first, last := steps[0], steps[len(steps)-1]
	for key, value := range last[credentials]["data"].(object) {
		isOfOwner := key == "pgpass"
		require.Equal(t, isOfOwner, value == first[credentials].at("data", key), key)
	}
	for i, after := range steps[1:] {
		before := steps[i]
		require.Equal(t, before.podTemplates(), after.podTemplates())
		// Either side may get its files first.
		require.Empty(t, refusedCredentials(t, before, after), "step %d", i+1)
		require.Empty(t, refusedCredentials(t, after, before), "step %d", i+1)
	}
	require.Equal(t, []string{"api", "operator", "nats", "postgres", "password", "key"},
		refusedCredentials(t, first, last))
}

// refusedCredentials returns the credentials in use in one release that the pods of another release do not accept.
func refusedCredentials(t *testing.T, using, accepting manifests) (refused []string) {
	mixed := maps.Clone(using[credentials]["data"].(object))
	for _, c := range []struct{ name, ca string }{
		{"api", "api-ca.crt"}, {"operator", "api-ca.crt"}, {"nats", "nats-ca.crt"}, {"postgres", "postgres-ca.crt"},
	} {
		mixed[c.ca] = accepting[credentials].at("data", c.ca)
		files := map[string]string{"tls.crt": c.name + ".crt", "tls.key": c.name + ".key"}
		if verify(t, manifests{credentials: {"data": mixed}}, files, c.ca, "", x509.ExtKeyUsageAny) != nil {
			refused = append(refused, c.name)
		}
	}
	ofServer := strings.Fields(string(entry(t, using[credentials], "services.pgpass")))[0]
	if !strings.Contains(string(entry(t, accepting[credentials], "activation.pgpass")), ofServer) {
		refused = append(refused, "password")
	}
	ofNATS := accepting[credentials]["data"].(object)
	admitted := []any{ofNATS["state.nk"], ofNATS["state.other.nk"]}
	if !slices.Contains(admitted, mixed["state.nk"]) {
		refused = append(refused, "key")
	}
	return refused
}

func TestRotation_HappensOnlyForAHigherVersion(t *testing.T) {
	steps := rotation(t)
	flags := installations["datacenter"]
	require.Equal(t, steps[0][credentials], render(t, "smeshery", flags+upgradeOf(t, steps[0]))[credentials])
	for _, rotated := range steps[2:] {
		require.Contains(t, refusal(t, flags+upgradeOf(t, rotated)), "[1] cannot follow [2")
	}
}

func TestRotation_InOneStepRestartsAllThatHasCredentials(t *testing.T) {
	flags := installations["split"] + " --set operator.enabled=true"
	installed := withPostgresPod(render(t, "smeshery", flags))
	require.Empty(t, hooks(t, installed, flags+" --set credentialVersions={1,2}"))

	flags += " --set credentialVersions={2}"
	stopped := hooks(t, installed, flags)
	for name, workload := range installed {
		isWorkload := workload["kind"] == "Deployment" || workload["kind"] == "StatefulSet"
		require.Equal(t, isWorkload, slices.Contains(stopped, name), name)
	}
	rotated := render(t, "smeshery", flags+" --no-hooks"+upgradeOf(t, installed))
	require.Equal(t, []string{"api", "operator", "nats", "postgres", "password", "key"},
		refusedCredentials(t, installed, rotated))
	require.Empty(t, hooks(t, withPostgresPod(rotated), flags))
}

// The kubelet updates neither a variable nor a file that is mounted with subPath.
func TestChart_MountsPostgresSecretsSoThatTheyAreUpdated(t *testing.T) {
	const external = " --set postgres.url=postgres://db-rw/smeshery,postgres.ownerSecret=db-app,postgres.caSecret=db-ca"
	pods := render(t, "smeshery", installations["split"]+external).pods()
	for _, service := range []string{"activation", "api-gateway", "consensus", "gossip", "state"} {
		require.Contains(t, secretFiles(pods[service]), "pgpass", service)
		require.Contains(t, secretFiles(pods[service]), "postgres-ca.crt", service)
		whole := object{"name": "secrets", "mountPath": "/secrets", "readOnly": true}
		require.Contains(t, pods[service].list("containers")[0].list("volumeMounts"), whole, service)
	}
}
