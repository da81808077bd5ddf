package node_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/services/gossip/p2p"
)

// A service that panics is restarted; the process and the other services keep running.
func TestNode_RestartsServicesAfterPanics(t *testing.T) {
	n, crash := fragile(t, func() error { panic("injected") })
	require.False(t, n.Restarted())
	close(crash)
	require.Eventually(t, n.Restarted, time.Minute, 10*time.Millisecond)
}

// With a wrong clock, a restart of a service would only hide that nothing it signs is on time.
func TestNode_StopsIfItsClockIsWrong(t *testing.T) {
	n, crash := fragile(t, func() error { return fmt.Errorf("gossip: %w", p2p.ErrClock) })
	close(crash)
	<-n.Failed()
	require.ErrorIs(t, n.Err(), p2p.ErrClock)
}

// fragile returns a node each of whose services ends with fail when crash is closed.
func fragile(t *testing.T, fail func() error) (n *node.Node, crash chan struct{}) {
	h := newReplayedNode(t)
	crash = make(chan struct{})
	n, err := node.StartFragile(t.Context(), node.Config{
		DatabaseURL: storetest.Services(t, h.url), Network: h.source.Params(), Seed: make([]byte, 32),
		Now: h.clock.Now, Received: h.arrivals.Received,
	}, crash, fail)
	require.NoError(t, err)
	t.Cleanup(func() { n.Stop(context.WithoutCancel(t.Context())) })
	return n, crash
}

func TestNode_RestartsServicesWhoseClientOfNATSHasGivenUp(t *testing.T) {
	n, _ := fragile(t, nil)
	for _, service := range []string{contract.ActivationService, contract.StateService, contract.ConsensusService} {
		n.CloseBus(service)
	}
	require.Eventually(t, n.Restarted, time.Minute, 10*time.Millisecond)
}
