package debian

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// modprobe stands in for nvidia-modprobe on a machine with two GPUs, and prints the device files that it would create.
// The GPUs are listed only once the module is loaded. With -u, the number is that of the unified memory device.
const modprobe = `#!/bin/sh
for minor in 0 3; do
	mkdir -p /proc/driver/nvidia/gpus/0000:0$minor:00.0
	printf 'Model: \t\t GeForce\nDevice Minor: \t %s\n' $minor >/proc/driver/nvidia/gpus/0000:0$minor:00.0/information
done
case $* in
'-u -c 0') echo nvidia-uvm ;;
'-c 255') echo nvidiactl ;;
*) echo nvidia$2 ;;
esac
`

func TestUnits_CreateNVIDIADeviceFilesWithFullPrivileges(t *testing.T) {
	units, err := filepath.Glob("*.service")
	require.NoError(t, err)
	require.NotEmpty(t, units)
	for _, path := range units {
		unit, err := os.ReadFile(path)
		require.NoError(t, err)
		require.Contains(t, string(unit), "\nExecStartPre=-+/usr/libexec/smeshery/nvidia-devices\n", path)
	}
}

func TestNVIDIADevices_AfterABoot(t *testing.T) {
	needs.Root(t)
	needs.Programs(t, "unshare", "mount")
	programs := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(programs, "nvidia-modprobe"), []byte(modprobe), 0o700))
	out, err := exec.Command("unshare", "--mount", "sh", "-c",
		`mount -t tmpfs none /proc/driver && PATH=$0:$PATH ./nvidia-devices`, programs).CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.Equal(t, []string{"nvidiactl", "nvidia0", "nvidia3", "nvidia-uvm"}, strings.Fields(string(out)))
}

func TestNVIDIADevices_SucceedsWithoutTheDriver(t *testing.T) {
	script := exec.Command("./nvidia-devices")
	script.Env = []string{"PATH=" + t.TempDir()}
	out, err := script.CombinedOutput()
	require.NoError(t, err)
	require.Empty(t, out)
}
