package apigateway_test

import (
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"

	alpha "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"

	apigateway "github.com/smeshery/smeshery/services/api-gateway"
)

// The queue of consensus has 64 places here. With more clients than that the status is
// still correct: a busy consensus is not reported as out of sync.
func TestStatus_ManyClients(t *testing.T) {
	t.Parallel()
	// Without turns all calls run at once, and a slow machine rejects none for waiting too long.
	g := start(t, func(c *apigateway.Config) { c.Budget.Cores = 0 })
	node := alpha.NewNodeServiceClient(g.conn)
	var all sync.WaitGroup
	for range 1000 {
		all.Go(func() {
			s, err := node.Status(t.Context(), &alpha.NodeStatusRequest{})
			assert.NoError(t, err)
			assert.Equal(t, alpha.NodeStatusResponse_SYNC_STATUS_SYNCED, s.GetStatus())
		})
	}
	all.Wait()
}
