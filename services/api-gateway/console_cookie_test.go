package apigateway_test

import (
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
)

// A browser sends the cookie to the servers on all other ports of the host.
func TestConsole_CookieAloneAllowsNoAction(t *testing.T) {
	t.Parallel()
	const action = "POST /actions/log-level module=hare&level=debug"
	const refused = "a cookie alone does not authorize actions"
	v := replica(t, nil)
	v.signIn(operatorToken)
	keyOfAnotherSession := v.key
	cookie := v.signIn(operatorToken)
	key := v.key
	v.expect(503, unaudited, action, "Cookie", cookie)

	v.key = ""
	for _, line := range []string{"GET /", "GET /login", "GET /actions/coinbase", action} {
		reply, body := v.send(line, "Cookie", cookie)
		require.NotContains(t, body+reply.Header.Get("Location"), key, line)
	}
	_, value, _ := strings.Cut(cookie, "=")
	for _, credential := range []string{"", keyOfAnotherSession, viewerToken, value} {
		v.expect(403, refused, action+"&credential="+credential, "Cookie", cookie)
	}
	v.expect(503, unaudited, action+"&credential="+operatorToken, "Cookie", cookie)
}

func TestConsole_LocalSessionIsUselessToOtherUsers(t *testing.T) {
	needs.Root(t)
	t.Parallel()
	v := visit(t, nil, settings.Console{Auth: "local"})
	cookie := v.signIn(operatorToken)
	require.Contains(t, v.getFromChild("Cookie: "+cookie+"\n"), "Sign out")

	address := strings.Replace(v.service.Addr(apigateway.Console).String(), ":", "/", 1)
	other := exec.CommandContext(t.Context(), "bash", "-c", "exec 9<>/dev/tcp/"+address+"; cat >&9; cat <&9")
	other.Dir = "/"
	other.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 4242, Gid: 4242}}
	other.Stdin = strings.NewReader("GET / HTTP/1.0\nHost: localhost\nVia: proxy\nCookie: " + cookie + "\n\n")
	reply, err := other.Output()
	require.NoError(t, err)
	require.Contains(t, string(reply), "HTTP/1.0 401")
}
