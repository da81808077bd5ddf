package activation

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys"
)

// stopSpy reports the deadline with which workers are stopped; zero if there is none.
type stopSpy struct {
	keys.Scheduler
	deadlines chan time.Time
}

func (s stopSpy) StopWorkers(ctx context.Context, _ []wire.NodeID) {
	deadline, _ := ctx.Deadline()
	s.deadlines <- deadline
}

// A disk may begin to hang while workers stop. Their leases must move nevertheless.
func TestHolder_StopsWorkersWithADeadline(t *testing.T) {
	t.Parallel()
	dir, _ := identities(t, 1)
	deadlines := make(chan time.Time, 1)
	w := start(t, network.Fastnet(), func(s *setup) {
		s.config.Identities = dir
		s.prepare = func(s *Service) { s.holder = keys.NewHolder(s.keyring, stopSpy{s.scheduler, deadlines}) }
	})
	_, _, err := NewTransfer(&w.cfg, w.db, w.clock.Now).Export(t.Context(), w.keyring.All()[0])
	require.NoError(t, err)
	require.NoError(t, w.holder.Start(t.Context()))
	require.Len(t, deadlines, 1)
	require.NotZero(t, <-deadlines)
}
