package activationtest

import (
	"testing"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets/poetstest"
)

// StartPoET serves a PoET whose rounds follow a clock, until the test ends.
func StartPoET(t testing.TB, clock poetstest.Clock, n *network.Params) *poetstest.Server {
	return poetstest.Start(t, clock, n, 300)
}
