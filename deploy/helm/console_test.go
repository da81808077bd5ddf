//go:build helm

package helm

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestChart_Console(t *testing.T) {
	private := render(t, "smeshery", installations["split"])
	require.Empty(t, private.kind("Ingress"))
	require.Contains(t, private.configMap("api-gateway").at("data", "config.json"), `"console-auth":"forwarded"`)
	for mode, gateway := range map[string]string{"single": "node", "split": "api-gateway"} {
		m := render(t, "smeshery", "--set console.host=node.example,console.tokenSecret=tokens,mode="+mode)
		checkSettings(t, m)
		require.Contains(t, m.configMap(gateway).at("data", "config.json"), `"console-auth":"session"`)
		require.Equal(t, gateway, m["Service/n-console"].at("spec", "selector", component))
		require.Equal(t, "n-console",
			m["Ingress/n-console"].list("spec", "rules")[0].list("http", "paths")[0].at("backend", "service", "name"))
		for name, pod := range m.pods() {
			require.Equal(t, name == gateway, secretFiles(pod)["console-operator"] != "", name)
		}
	}

	published := render(t, "smeshery",
		"--set console.service.type=NodePort,console.service.nodePort=30088,console.tokenSecret=tokens")
	checkSettings(t, published)
	require.Contains(t, published.configMap("node").at("data", "config.json"), `"console-auth":"session"`)
	require.Equal(t, 30088, published["Service/n-console"].list("spec", "ports")[0]["nodePort"])
	require.Empty(t, published.kind("Ingress"))

	const proxy = "--set console.host=node.example,console.proxy.networks={10.0.0.0/8}"
	m := render(t, "smeshery", proxy+",console.from[0].podSelector.matchLabels.app=ingress")
	checkSettings(t, m)
	require.Contains(t, m.configMap("node").at("data", "config.json"), `"console-auth":"proxy"`)
	require.Len(t, m["NetworkPolicy/n-console"].list("spec", "ingress")[0].list("from"), 1)
	for flags, expected := range map[string]string{
		proxy: "requires console.from", "--set console.host=node.example": "requires either",
		"--set console.service.type=LoadBalancer": "requires console.tokenSecret",
	} {
		out, err := template("smeshery", flags).CombinedOutput()
		require.Error(t, err)
		require.Contains(t, string(out), expected)
	}
}
