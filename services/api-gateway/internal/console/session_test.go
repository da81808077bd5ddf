package console

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
)

func TestEndedCopy_SlowReadRevivesNoSession(t *testing.T) {
	var ended endedCopy
	var before, after activation.EndedSessions
	ended.renew(func() (*activation.EndedSessions, error) {
		ended.renew(func() (*activation.EndedSessions, error) { return &after, nil })
		return &before, nil
	})
	outage := func() (*activation.EndedSessions, error) { return nil, context.DeadlineExceeded }
	require.Same(t, &after, ended.renew(outage))
}
