package bus

import (
	"fmt"
	"syscall"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/errclass"
)

func TestError_KeepsItsClassInAReply(t *testing.T) {
	reply := new(nats.Msg)
	putError(reply, asError(fmt.Errorf("store: %w", syscall.EROFS)))
	require.Equal(t, errclass.ReadOnly, errclass.Of(getError(reply)))
	require.Equal(t, errclass.Timeout, errclass.Of(callError("subject", nats.ErrTimeout)))
}
