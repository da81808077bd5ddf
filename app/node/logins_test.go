package node

import (
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

func TestMonitorLogins_NamesTheRoleThatIsRefused(t *testing.T) {
	t.Parallel()
	n := &Node{
		url: storetest.Services(t, storetest.URL(t, Schemas()...)), modules: live(),
		log: telemetry.NewLogger(io.Discard, telemetry.DefaultLogConfig()),
	}
	require.NoError(t, n.refusedLogin(t.Context()))

	n.modules = []module{{schema: store.Schema{Name: "unknown"}}}
	check, refused := newSelfCheck(n, nil), store.NewLoginRefused()
	check.process.MustRegister(refused)
	monitor, ctx := actor.NewGroup(t.Context())
	defer monitor.Stop()
	monitor.Spawn(func() { n.monitorLogins(ctx, refused) })
	var reported string
	require.Eventually(t, func() bool {
		families, _ := check.process.Gather()
		for _, found := range check.sampler.Find(time.Now(), families) {
			if found.Problem == problems.DatabaseLoginRefused {
				reported = check.describe(found).Error
			}
		}
		return reported != ""
	}, time.Minute, 10*time.Millisecond)
	require.Contains(t, reported, "smeshery_unknown")
}
