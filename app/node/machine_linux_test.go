package node_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/spool"
	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/internal/testutil/confinetest"
)

// checkMachine returns the warnings for a node of mainnet as one text.
func checkMachine(t *testing.T, flags ...string) (string, error) {
	t.Helper()
	settings, _, err := config.Resolve(config.Input{Optional: true, Args: flags})
	require.NoError(t, err)
	warnings, err := node.CheckMachine(t.Context(), settings)
	return strings.Join(warnings, "\n"), err
}

func machineWarnings(t *testing.T, flags ...string) string {
	t.Helper()
	warnings, err := checkMachine(t, flags...)
	require.NoError(t, err)
	return warnings
}

func TestCheckMachine_RequiresRandomXOnlyForProofs(t *testing.T) {
	confinetest.Run(t, confinetest.ReplaceLibrary(t, nil, "librandomx.so.0", "librandomx.so"), func() {
		for _, service := range node.Services() {
			_, err := checkMachine(t, "--target", service)
			if service == contract.ActivationService || service == contract.PostWorkerService {
				require.ErrorIs(t, err, randomx.ErrUnavailable, service)
			} else {
				require.NoError(t, err, service)
			}
		}
		_, err := checkMachine(t)
		require.ErrorIs(t, err, randomx.ErrUnavailable)
	})
}

func TestCheckMachine_CountsAllUsersOfMemory(t *testing.T) {
	confinetest.Run(t, nil, func() {
		const external = "--database=postgres://db/smeshery"
		confinetest.LimitAddressSpace(t, 750<<20)
		machineWarnings(t, external)
		_, err := checkMachine(t)
		require.ErrorIs(t, err, node.ErrMemory)
		require.ErrorContains(t, err, "its own Postgres")

		confinetest.LimitAddressSpace(t, 350<<20)
		machineWarnings(t, external, "--target=state")
		_, err = checkMachine(t, external)
		require.ErrorIs(t, err, node.ErrMemory)
	})
}

func TestCheckMachine_WarnsOfTheLightModeOnlyWhereItSlowsProofs(t *testing.T) {
	confinetest.Run(t, nil, func() {
		confinetest.LimitAddressSpace(t, 2<<30)
		for flags, slower := range map[string]bool{
			"":                     false,
			"--smeshing-start":     true,
			"--target=activation":  false,
			"--target=post-worker": true,
			"--target=post-worker --remote-k2pow=http://solver":               false,
			"--target=post-worker --smeshing-opts-proving-randomx-mode=light": false,
		} {
			warnings := machineWarnings(t, strings.Fields(flags)...)
			require.Equal(t, slower, strings.Contains(warnings, "light mode"), "%s: %s", flags, warnings)
		}
	})
}

func TestCheckMachine_ComparesOpenFilesWithTheSettings(t *testing.T) {
	confinetest.Run(t, nil, func() {
		confinetest.Limit(t, unix.RLIMIT_NOFILE, 1024)
		require.Contains(t, machineWarnings(t), "can open only 1024 files")
		require.Contains(t, machineWarnings(t, "--connections=385"), "only 384 client connections")
		require.NotContains(t, machineWarnings(t, "--connections=384"), "can open only")
		require.Contains(t, machineWarnings(t, "--target=gossip", "--high-peers=500"), "can open only")
		require.NotContains(t, machineWarnings(t, "--target=state"), "can open only")

		confinetest.Limit(t, unix.RLIMIT_NOFILE, 64)
		_, err := checkMachine(t, "--target=state")
		require.ErrorIs(t, err, node.ErrOpenFiles)
	})
}

func TestCheckMachine_RequiresTemporaryFilesForPeers(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	require.NoError(t, os.WriteFile(file, nil, 0o600))
	t.Setenv("TMPDIR", file)
	_, err := checkMachine(t, "--target=gossip")
	require.ErrorIs(t, err, spool.ErrDisk)
	machineWarnings(t, "--preset=standalone")
}

func TestCheckMachine_WarnsOfAMissingOpenCL(t *testing.T) {
	confinetest.Run(t, confinetest.ReplaceLibrary(t, nil, "libOpenCL.so.1", "libOpenCL.so"), func() {
		const gpu = "--smeshing-opts-provider=0"
		require.Regexp(t, "is waiting for this device.*OpenCL", machineWarnings(t, gpu))
		require.NotContains(t, machineWarnings(t), "OpenCL")
		require.NotContains(t, machineWarnings(t, gpu, "--target=activation"), "OpenCL")
	})
}

func TestCheckMachine_WarnsOfMissingCAs(t *testing.T) {
	confinetest.Run(t, []string{"SSL_CERT_FILE=" + os.DevNull, "SSL_CERT_DIR=" + t.TempDir()}, func() {
		require.Contains(t, machineWarnings(t), "ca-certificates")
		require.NotContains(t, machineWarnings(t, "--preset=standalone"), "ca-certificates")
		require.NotContains(t, machineWarnings(t, "--target=gossip"), "ca-certificates")
	})
}
