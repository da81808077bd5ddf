package transfer

import (
	"context"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/errclass"
)

func TestFailures_OfSeveralAddressesLeadToNoFalseAdvice(t *testing.T) {
	failures := []error{context.DeadlineExceeded, syscall.ECONNREFUSED}

	err := joinFailures([]string{"192.0.2.1:1", "127.0.0.1:1"}, failures)
	require.EqualError(t, err, "connect to 192.0.2.1:1: context deadline exceeded")
	require.Equal(t, errclass.Timeout, errclass.Of(err))

	err = joinFailures([]string{"192.0.2.1:1", "192.0.2.2:1"}, failures)
	require.ErrorContains(t, err, "connect to 192.0.2.2:1: connection refused")
	require.Equal(t, errclass.Unknown, errclass.Of(err))

	require.Equal(t, errclass.Refused, errclass.Of(joinFailures([]string{"127.0.0.1:1"}, failures[1:])))
}
