package hostos

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLinkRate_IsOfRealInterfaces(t *testing.T) {
	k := kernel(t.TempDir())
	add := func(name, sign, speed string) {
		require.NoError(t, os.MkdirAll(k.path("sys/class/net", name, sign), 0o700))
		require.NoError(t, os.WriteFile(k.path("sys/class/net", name, "speed"), []byte(speed+"\n"), 0o600))
	}
	add("veth0", "queues", "10000")
	add("eth1", "device", "-1")
	require.Zero(t, k.linkRate())
	add("eth0", "device", "1000")
	require.EqualValues(t, 125e6, k.linkRate())
	add("bond0", "bonding", "2000")
	require.EqualValues(t, 250e6, k.linkRate())
}
