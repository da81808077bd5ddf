package emptying

import (
	"net"
	"strconv"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/test/e2e/harness"
)

const (
	linkMegabits = 4
	// linkRate is in bytes a second.
	linkRate = linkMegabits * 1e6 / 8
)

var networkSetup sync.Once

func prepareNetwork(t *testing.T) { networkSetup.Do(func() { setUpNetwork(t) }) }

// setUpNetwork gives the loopback interface the packets of Ethernet. It also shows the workers a network card with
// the speed of the links, from which the dry run takes that speed.
func setUpNetwork(t *testing.T) {
	interfaces, err := net.Interfaces()
	require.NoError(t, err)
	for _, found := range interfaces {
		require.Zero(t, found.Flags&net.FlagUp, "%s is up; run this test with unshare --net --mount", found.Name)
	}
	harness.Shell(t, `ip link set lo mtu 1500 up
		tc qdisc add dev lo root handle 1: htb
		mount -t tmpfs cards /sys/class/net
		mkdir -p /sys/class/net/eth0/device
		echo "$1" >/sys/class/net/eth0/speed`, strconv.Itoa(linkMegabits))
}

// throttle lets all that some listeners send share one link.
func throttle(t *testing.T, listeners ...string) {
	const class = "1:1"
	harness.Shell(t, `tc class add dev lo parent 1: classid "$1" htb rate "$2"mbit burst 16k cburst 16k quantum 1500`,
		class, strconv.Itoa(linkMegabits))
	for _, listener := range listeners {
		harness.Shell(t, `tc filter add dev lo parent 1: protocol ip prio 1 u32 match ip sport "$2" 0xffff flowid "$1"`,
			class, portOf(t, listener))
	}
}

func portOf(t *testing.T, address string) string {
	_, port, err := net.SplitHostPort(address)
	require.NoError(t, err)
	return port
}
