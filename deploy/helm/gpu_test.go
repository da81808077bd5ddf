//go:build helm

package helm

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestExample_GivesOnlyGPUWorkersTheRenderGroup(t *testing.T) {
	pods := render(t, "smeshery", installations["operator"]+" -f smeshery/examples/render-group-values.yaml").pods()
	for name, pod := range pods {
		if name != "gpu-workers" {
			require.Nil(t, pod.at("securityContext", "supplementalGroups"), name)
		}
	}
	require.Equal(t, []any{109, 110}, pods["gpu-workers"].at("securityContext", "supplementalGroups"))
	require.Equal(t, true, pods["gpu-workers"].at("securityContext", "runAsNonRoot"), "the chart's settings stay")
}
