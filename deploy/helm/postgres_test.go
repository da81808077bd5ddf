//go:build helm

package helm

import (
	"encoding/base64"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestChart_RotatesPostgresPasswordsWithoutARestart(t *testing.T) {
	before := render(t, "smeshery", installations["split"])
	during := render(t, "smeshery", installations["split"]+" --set postgres.passwordVersions={1,2}")
	file := func(key string) string {
		raw, err := base64.StdEncoding.DecodeString(during["Secret/n-credentials"].at("data", key).(string))
		require.NoError(t, err)
		return string(raw)
	}
	ofReader := strings.Fields(file("api-gateway.pgpass"))
	require.Len(t, ofReader, 2)
	require.NotEqual(t, ofReader[0], ofReader[1])
	require.Contains(t, file("services.pgpass"), file("api-gateway.pgpass"))
	require.Equal(t, before.podTemplates(), during.podTemplates())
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
