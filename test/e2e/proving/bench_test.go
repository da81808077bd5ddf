package proving

import (
	"encoding/json"
	"os"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/cli/postcmd"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// Users plan their farms with this figure, so it must never be that of the cores, which replace a failed device
// elsewhere.
func TestPostBench_FailsWithItsDevice(t *testing.T) {
	needs.Suite(t)
	bench := exec.CommandContext(t.Context(), harness.Program(t),
		"post", "bench", "--scrypt-n", "2", "--duration", "1ms", "--json")
	bench.Env = append(os.Environ(), "POCL_EXTRA_BUILD_FLAGS=-Dlabels=nothing") // renames the kernel
	stdout, err := bench.Output()
	require.ErrorAs(t, err, new(*exec.ExitError))

	var speeds []postcmd.Speed
	require.NoError(t, json.Unmarshal(stdout, &speeds))
	device, cores := speeds[0], speeds[len(speeds)-1]
	require.Zero(t, device.Labels)
	require.Contains(t, device.Error, "clCreateKernel")
	require.Positive(t, cores.Labels, "the other devices are still measured")
}
