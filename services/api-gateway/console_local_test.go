package apigateway_test

import (
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/settings"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
)

// getFromChild returns the reply to a request from a new process, which inherits some files.
func (v *visitor) getFromChild(headers string, files ...*os.File) string {
	address := strings.Replace(v.service.Addr(apigateway.Console).String(), ":", "/", 1)
	child := exec.CommandContext(v.t.Context(), "bash", "-c", "exec 9<>/dev/tcp/"+address+"; cat >&9; cat <&9")
	child.Stdin = strings.NewReader("GET /identities HTTP/1.0\nHost: localhost\n" + headers + "\n")
	child.ExtraFiles = files
	reply, err := child.Output()
	require.NoError(v.t, err)
	return string(reply)
}

func fileOf(t *testing.T, socket interface{ File() (*os.File, error) }) *os.File {
	file, err := socket.File()
	require.NoError(t, err)
	t.Cleanup(func() { file.Close() })
	return file
}

func TestConsole_LocalAdmitsOnlyProcessesThatServeNobody(t *testing.T) {
	t.Parallel()
	v := visit(t, nil, settings.Console{Auth: "local"})
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	defer listener.Close()
	unrelated, err := net.Dial("tcp", listener.Addr().String())
	require.NoError(t, err)
	defer unrelated.Close()
	accepted, err := listener.AcceptTCP()
	require.NoError(t, err)
	defer accepted.Close()

	const admitted, refused = "HTTP/1.0 200", "HTTP/1.0 401"
	require.Contains(t, v.getFromChild(""), admitted, "a script")
	require.Contains(t, v.getFromChild("", fileOf(t, unrelated.(*net.TCPConn))), admitted, "a browser with other pages")
	require.Contains(t, v.getFromChild("", fileOf(t, listener)), refused, "a proxy")
	require.Contains(t, v.getFromChild("", fileOf(t, accepted)), refused, "the child of a proxy that forks")
	require.Contains(t, v.getFromChild("x-forwarded-for: 192.0.2.1\n"), refused, "a tunnel that connects outwards")
}

// The process of this test has listeners, as a proxy has.
func TestConsole_LocalNeedsASessionBehindAProxy(t *testing.T) {
	t.Parallel()
	v := visit(t, nil, settings.Console{Auth: "local"})
	for _, line := range []string{"GET /identities", "GET /identities.csv"} {
		reply, body := v.send(line, "Connection", "keep-alive")
		require.Equal(t, http.StatusUnauthorized, reply.StatusCode)
		require.NotContains(t, body, v.tokenFile)
	}
	v.expect(303, "", "POST /login token="+viewerToken)
	v.expect(200, "Identities", "GET /identities")
}

func TestConsole_Local(t *testing.T) {
	t.Parallel()
	v := visit(t, nil, settings.Console{Auth: "local"})
	v.expect(403, "as localhost", "GET /", "Host", "rebound.example")
	taken := v.service.Addr(apigateway.Console).String()
	second := visit(t, v.gateway, settings.Console{Auth: "local", Listener: taken})
	page := second.getFromChild("")
	require.Contains(t, page, "HTTP/1.0 200")
	require.Contains(t, page, "Sign in")
}
