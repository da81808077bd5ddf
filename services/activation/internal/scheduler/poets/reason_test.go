package poets

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestReport_TimeoutReplacesNoKnownCause(t *testing.T) {
	s := new(Server)
	s.deps.Log = slog.New(slog.DiscardHandler)
	timeout := fmt.Errorf("info: %w", context.DeadlineExceeded)
	s.Report(wire.NodeID{1}, 1, fmt.Errorf("%w; last failure: %w", timeout, new(net.DNSError)))
	s.Report(wire.NodeID{2}, 1, timeout)
	require.Equal(t, errclass.DNS, errclass.Of(s.failures.last))
	_, reason := s.Failing()
	require.Equal(t, "no connection", reason)
}
