package bus_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/wire"
)

// BenchmarkSign measures what the bus adds to a batch of signatures; the guard has a benchmark of the rest.
func BenchmarkSign(b *testing.B) {
	s := server(b)
	owner, caller := connect(b, s, contract.ActivationService), connect(b, s, contract.ConsensusService)
	_, err := bus.Serve(b.Context(), owner, contract.Sign("a"), bus.Queue{Length: 1},
		func(_ context.Context, r contract.SignRequest) (contract.SignReply, error) {
			results := make([]contract.SignResult, len(r.Items))
			for i := range results {
				results[i] = contract.SignResult{Outcome: contract.Signed, Signature: wire.EdSignature{1}}
			}
			return contract.SignReply{Results: results}, nil
		})
	require.NoError(b, err)
	for _, size := range []int{1, 1024, 8192} {
		items := make([]contract.SignItem, size)
		for i := range items {
			items[i] = contract.SignItem{NodeID: wire.NodeID{1}, Domain: 3, Body: make([]byte, 200)}
		}
		b.Run(fmt.Sprintf("batch=%d", size), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				_, err := bus.Request(b.Context(), caller, contract.Sign("a"), contract.SignRequest{Items: items})
				require.NoError(b, err)
			}
		})
	}
}
