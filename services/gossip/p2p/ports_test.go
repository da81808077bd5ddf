package p2p

import (
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestListen_RefusesThePortOfAnotherHost(t *testing.T) {
	first := localConfig(t)
	first.QUIC = true
	first.Listen = append(first.Listen, "/ip4/127.0.0.1/udp/0/quic-v1")
	var taken []string
	for _, address := range listen(t, first).libp2p.Network().ListenAddresses() {
		taken = append(taken, address.String())
	}
	require.Len(t, taken, 2)
	for _, address := range taken {
		second := localConfig(t)
		second.QUIC = true
		second.Listen = append(second.Listen, address)
		_, err := Listen(second, Deps{})
		require.ErrorIs(t, err, syscall.EADDRINUSE)
		require.ErrorContains(t, err, address)
	}
}
