package node

import (
	"io"
	"log/slog"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

func TestMonitorLogins_NamesTheRoleThatIsRefused(t *testing.T) {
	t.Parallel()
	n := &Node{
		url: storetest.Services(t, storetest.URL(t, Schemas()...)), modules: live(), check: problems.NewSelfCheck(),
		log: telemetry.NewLogger(io.Discard, telemetry.DefaultLogConfig()),
	}
	require.NoError(t, n.refusedLogin(t.Context()))

	n.modules = []module{{schema: store.Schema{Name: "unknown"}}}

	monitor, ctx := actor.NewGroup(t.Context())
	defer monitor.Stop()
	monitor.Spawn(func() { n.monitorLogins(ctx, store.NewLoginRefused()) })
	var reported string
	require.Eventually(t, func() bool {
		for _, found := range n.check.Update(time.Now()) {
			if found.Problem == problems.DatabaseLoginRefused {
				reported = describe(found).Error
			}
		}
		return reported != ""
	}, time.Minute, 10*time.Millisecond)
	require.Contains(t, reported, "smeshery_unknown")
}

// onLog calls a function for each line of a log.
type onLog func()

func (f onLog) Write(line []byte) (int, error) {
	f()
	return len(line), nil
}

func TestStart_WaitsForTheServerToGetItsPassword(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	dir, settings := t.TempDir(), map[string]string{"fsync": "off"}
	storetest.Server(t, dir, settings).Stop(t.Context())
	rules := []byte("local all smeshery trust\nlocal all all scram-sha-256\n")
	require.NoError(t, os.WriteFile(dir+"/data/pg_hba.conf", rules, 0o600))
	url := storetest.Server(t, dir, settings).URL("postgres")
	admin := storetest.Open(t, url, "")
	setPassword := onLog(func() {
		require.NoError(t, store.Exec(t.Context(), admin, "CREATE ROLE smeshery_reader LOGIN PASSWORD 'new'"))
	})
	n := &Node{url: storetest.Services(t, url) + "&password=new", log: slog.New(slog.NewTextHandler(setPassword, nil))}
	require.NoError(t, n.awaitPassword(t.Context()))
}
