package console

import (
	"bufio"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestIsDirect_NeedsEvidence(t *testing.T) {
	for head, expected := range map[string]bool{
		"HTTP/1.1\nConnection: keep-alive":                             true,  // a browser
		"HTTP/1.0\nConnection: close":                                  false, // nginx
		"HTTP/1.0\nConnection: keep-alive":                             false,
		"HTTP/1.1\nConnection: close":                                  false,
		"HTTP/1.1\nConnection: upgrade":                                false,
		"HTTP/1.1":                                                     false, // a proxy with a pool of connections
		"HTTP/1.1\nConnection: Keep-Alive\nx-forwarded-for: 192.0.2.1": false, // Apache
		"HTTP/1.1\nConnection: keep-alive\nX-Real-IP: 192.0.2.1":       false,
	} {
		r, err := http.ReadRequest(bufio.NewReader(strings.NewReader("GET / " + head + "\nHost: localhost\n\n")))
		require.NoError(t, err)
		require.Equal(t, expected, isDirect(r), head)
	}
}
