package bus_test

import (
	"context"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/bus"
)

// electing is a consumer whose first request gets no reply, and whose second finds no leader. The times of a real
// election are random; test/e2e/failover has those.
type electing struct {
	jetstream.Consumer
	requests int
	patience time.Duration
	result   error
}

func (e *electing) Info(ctx context.Context) (*jetstream.ConsumerInfo, error) {
	e.requests++
	switch e.requests {
	case 1:
		deadline, _ := ctx.Deadline()
		e.patience = time.Until(deadline).Abs()
		return nil, context.DeadlineExceeded
	case 2:
		return &jetstream.ConsumerInfo{Cluster: &jetstream.ClusterInfo{}}, nil
	}
	return &jetstream.ConsumerInfo{Cluster: &jetstream.ClusterInfo{Leader: "server-1"}}, e.result
}

func TestSurvives_AsksOftenDuringAnElection(t *testing.T) {
	t.Parallel()
	for _, result := range []error{nil, jetstream.ErrConsumerNotFound} {
		consumer := &electing{result: result}
		require.Equal(t, result == nil, bus.Survives(t.Context(), consumer))
		require.Equal(t, 3, consumer.requests)
		require.Less(t, consumer.patience, 2*time.Second)
	}
}
