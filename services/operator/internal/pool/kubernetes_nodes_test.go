package pool

import (
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/validation"
)

func FuzzParseProviders(f *testing.F) {
	const output = `[{"id": 0, "name": "[GPU] NVIDIA CUDA/Tesla T4", "memory": 17179869184}, {"id": 4294967295, ` +
		`"name": "[CPU] smeshery"}]`
	for device, expected := range []map[string]string{
		{"devices": "1", "memory-mib": "16384", "vendor": "nvidia"}, {"devices": "1"},
	} {
		found, err := parseProviders(output, uint32(device))
		require.NoError(f, err)
		require.Equal(f, expected, found)
	}
	f.Add(output)
	f.Fuzz(func(t *testing.T, output string) {
		found, _ := parseProviders(output, 0)
		for _, value := range found {
			require.Empty(t, validation.IsValidLabelValue(value))
		}
	})
}
