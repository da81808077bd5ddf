package workers

import (
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/validation"
)

func FuzzParseProviders(f *testing.F) {
	const (
		cores = `{"id": 4294967295, "name": "[CPU] smeshery"}`
		pocl  = `{"id": 2, "name": "[CPU] Portable Computing Language/cpu", "memory": 1073741824}, `
		gpus  = `{"id": 0, "name": "[GPU] NVIDIA CUDA/Tesla T4", "gpu": true, "memory": 17179869184}, ` +
			`{"id": 1, "name": "[GPU] NVIDIA CUDA/RTX 3080", "gpu": true, "memory": 10737418240}, `
	)
	for list, expected := range map[string]map[string]string{
		gpus + pocl + cores: {"devices": "2", "memory-mib": "10240", "vendor": "nvidia"},
		pocl + cores:        {"devices": "1", "memory-mib": "1024", "vendor": "pocl"},
		cores:               {"devices": "0"},
	} {
		found, err := parseProviders("[" + list + "]")
		require.NoError(f, err)
		require.Equal(f, expected, found)
		f.Add("[" + list + "]")
	}
	f.Fuzz(func(t *testing.T, output string) {
		found, _ := parseProviders(output)
		for _, value := range found {
			require.Empty(t, validation.IsValidLabelValue(value))
		}
	})
}
