//go:build helm

package helm

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestChart_Webhook(t *testing.T) {
	require.NotContains(t, render(t, "smeshery", installations["split"]), "NetworkPolicy/n-webhook")
	for mode, gateway := range map[string]string{"single": "node", "split": "api-gateway"} {
		m := render(t, "smeshery", "--set webhook.secret=chat,webhook.heartbeatSecret=switch,mode="+mode)
		checkSettings(t, m)
		require.Contains(t, m.configMap(gateway).at("data", "config.json"), `"webhook-heartbeat":"24h"`)
		for name, pod := range m.pods() {
			require.Equal(t, name == gateway, secretFiles(pod)["webhook-url"] != "", name)
			require.Equal(t, name == gateway, secretFiles(pod)["heartbeat-url"] != "", name)
		}
		require.Equal(t, mode == "split", m["NetworkPolicy/n-webhook"] != nil, "only split gateways are closed in")
	}
}
