package console

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

func TestConsole_SaysWhyAPageIsOutOfDate(t *testing.T) {
	needs.Suite(t)
	const isOutOfDate = `!/All is well|No action is needed|Synced/.test(document.body.innerText)`
	w := watch(t, "--config", harness.ConfigFile(t, relaxed), "--console-auth", "session")
	tokenFile := filepath.Join(w.node.Dir, "private-api.token")
	token, err := os.ReadFile(tokenFile)
	require.NoError(t, err)
	w.signIn(string(token))
	w.shows("#sync", "Synced")

	require.NoError(t, syscall.Kill(w.node.PID(), syscall.SIGSTOP))
	defer func() { _ = syscall.Kill(w.node.PID(), syscall.SIGCONT) }()
	stopped := time.Now()
	w.until(`!offline.hidden && ` + isOutOfDate)
	require.Less(t, time.Since(stopped), 15*time.Second)
	require.NoError(t, syscall.Kill(w.node.PID(), syscall.SIGCONT))
	w.until(`offline.hidden && /Synced/.test(document.body.innerText)`)

	w.eval(`fetch("/logout", {method: "POST"}).then(() => true)`)
	w.until(`!expired.hidden && offline.hidden && ` + isOutOfDate)
}
