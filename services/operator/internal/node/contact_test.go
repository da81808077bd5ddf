package node

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

func TestRequireContact_FailsOnlyAfterALongOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		err := RequireContact(t.Context(), func(ctx context.Context) error {
			if age := time.Since(began); age < 9*time.Minute || age > time.Hour {
				<-ctx.Done()
			}
			return ctx.Err()
		})
		require.ErrorIs(t, err, ErrCutOff)
		require.InDelta(t, 71, time.Since(began).Minutes(), 1)
	})
}

func TestCheckStatus_GatewayThatCannotActCountsAsSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for lost, patience := range map[string]time.Duration{
			nats: time.Second, activation: time.Second, "state": maxSilence,
		} {
			began := time.Now()
			silent := time.NewTimer(time.Second)
			reported := &pb.Status{Services: []*pb.Service{{Name: lost, UnavailableSince: timestamppb.Now()}}}
			require.NoError(t, checkStatus(reported, silent))
			<-silent.C
			require.Equal(t, patience, time.Since(began), lost)
		}
	})
}
