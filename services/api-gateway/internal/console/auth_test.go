package console

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/services/api-gateway/internal/serve"
)

// Only the exact cookie of a session gives a role, and only until it expires.
func FuzzGate_Session(f *testing.F) {
	g, now := &gate{tokens: map[string]string{operator: "o", viewer: "v"}}, time.Unix(100, 0)
	cookie := func(role string, expires int64) string {
		return g.encode(session{role: role, id: "ID", expires: time.Unix(expires, 0)})
	}
	valid := map[string]string{cookie(operator, 101): operator, cookie(viewer, 101): viewer}
	for cookie := range valid {
		f.Add(cookie)
		f.Add(strings.Replace(cookie, viewer, operator, 1))
		f.Add(strings.Replace(cookie, ".101", ".999", 1))
		f.Add(strings.Replace(cookie, ".ID.", ".OTHER.", 1))
	}
	f.Add(cookie(operator, 100))
	f.Add(cookie("a role without a token", 101))
	f.Fuzz(func(t *testing.T, cookie string) {
		s, ok := g.decode(cookie, "", now)
		require.Equal(t, valid[cookie] != "", ok)
		require.True(t, !ok || s.role == valid[cookie])
	})
}

func TestGate_RefusesWeakTokens(t *testing.T) {
	file := filepath.Join(t.TempDir(), "token")
	for token, expected := range map[string]string{
		"\n": "at least 32 characters", strings.Repeat("a", serve.MinToken): "contains the operator token",
	} {
		require.NoError(t, os.WriteFile(file, []byte(token), 0o600))
		_, err := newGate(&Config{
			Console: settings.Console{Auth: AuthSession, OperatorTokenFile: file, ViewerTokenFile: file},
		}, new(serve.TokenFiles))
		require.ErrorContains(t, err, expected)
	}
}
