package rotation

import (
	"context"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/client"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// replaceFile writes its second argument into the file that the first names.
const replaceFile = `echo "$2" > "$1.new" && mv "$1.new" "$1"`

func (n *node) secureAPI(t *testing.T) {
	n.api = n.newCertificates(t)
	n.newSecret(t, "operator.token")
	n.newSecret(t, "viewer.token")
	n.newWebhook(t)
}

func (n *node) newSecret(t *testing.T, file string) string {
	secret := n.shell(t, `openssl rand -hex 32`)
	n.shell(t, replaceFile, file, secret)
	return secret
}

func (c certificates) clientOf(listener string) client.Config {
	files := client.TLS{CAFile: c.file("ca.crt"), CertFile: c.file("client.crt"), KeyFile: c.file("client.key")}
	return client.Config{Address: listener, TLS: files}
}

func connect(t *testing.T, cfg client.Config) *grpc.ClientConn {
	conn, err := client.New(cfg, grpc.WithUnaryInterceptor(limitCall))
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

func limitCall(
	ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, call grpc.UnaryInvoker,
	options ...grpc.CallOption,
) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	return call(ctx, method, request, reply, conn, options...)
}

func getStatus(t *testing.T, conn *grpc.ClientConn) error {
	_, err := pb.NewNodeServiceClient(conn).GetStatus(t.Context(), new(pb.GetStatusRequest))
	return err
}

func (n *node) rotateAPICertificates(t *testing.T) {
	const lockedOutWithin = time.Minute + 10*time.Second
	listener := n.Private(tlsGateway)
	thief := connect(n.t, n.api.copy(n.t).clientOf(listener))
	require.NoError(t, getStatus(t, thief))
	login := func(c certificates) error { return getStatus(t, connect(t, c.clientOf(listener))) }
	n.replaceCA(t, n.api, func(time.Time) {}, login)

	// The next steps need not wait for that minute.
	n.t.Cleanup(background(n.t, func(ctx context.Context) {
		ctx, cancel := context.WithTimeout(ctx, lockedOutWithin)
		defer cancel()
		assert.True(n.t, thief.WaitForStateChange(ctx, connectivity.Ready), "a connection of the old CA stays open")
	}))
}

func (n *node) rotateAPIToken(t *testing.T) {
	file := n.file(tokenGateway + "/private-api.token")
	n.shell(t, `cp "$1" stolen.token`, file)
	operator := connect(t, client.Config{Address: n.Private(tokenGateway), TokenFile: file})
	thief := connect(t, client.Config{Address: n.Private(tokenGateway), TokenFile: n.file("stolen.token")})
	require.NoError(t, getStatus(t, operator))
	require.NoError(t, getStatus(t, thief))
	n.newSecret(t, file)
	assert.NoError(t, getStatus(t, operator))
	assert.Equal(t, codes.Unauthenticated, status.Code(getStatus(t, thief)))
}

func (n *node) rotateConsoleTokens(t *testing.T) {
	home := "http://" + n.console + "/"
	statusOf := func(reply *http.Response, err error) int {
		require.NoError(t, err)
		defer reply.Body.Close()
		return reply.StatusCode
	}
	for _, file := range []string{"viewer.token", "operator.token"} {
		jar, err := cookiejar.New(nil)
		require.NoError(t, err)
		browser := &http.Client{Jar: jar, Timeout: harness.RedundantLayer}
		signIn := func(token string) int {
			return statusOf(browser.PostForm(home+"login", url.Values{"token": {token}}))
		}
		old := n.shell(t, `cat "$1"`, file)
		assert.Equal(t, http.StatusOK, signIn(old), file)
		next := n.newSecret(t, file)
		assert.Equal(t, http.StatusUnauthorized, statusOf(browser.Get(home)), "the session of the old %s", file)
		assert.Equal(t, http.StatusUnauthorized, signIn(old), file)
		assert.Equal(t, http.StatusOK, signIn(next), file)
	}
}

// newWebhook gives the node the URL of a new receiver, which counts its test messages.
func (n *node) newWebhook(t *testing.T) *atomic.Int32 {
	tests := new(atomic.Int32)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); strings.Contains(string(body), "this is a test") {
			tests.Add(1)
		}
	}))
	n.t.Cleanup(server.Close)
	n.shell(t, replaceFile, "webhook.url", server.URL)
	return tests
}

func (n *node) rotateWebhook(t *testing.T) {
	tests := n.newWebhook(t)
	n.shell(t, `smeshery node test-webhook --data-dir "$1"`, tokenGateway)
	assert.EqualValues(t, 1, tests.Load())
}

// rotateTransferSecret creates an identity while only one replica has the new secret. Its key must reach the other
// replica only when both have it.
func (n *node) rotateTransferSecret(t *testing.T) {
	failures := func() int {
		return strings.Count(n.LogOf("activation-1")+n.LogOf("activation-2"), "copying keys between replicas failed")
	}
	copies := func() int {
		files, err := filepath.Glob(n.file("activation-?/identities/added.key"))
		require.NoError(t, err)
		return len(files)
	}
	before := failures()
	secret := n.newSecret(t, "activation-1.secret")
	n.shell(t, `smeshery identity create added.key --data-dir "$1"`, tokenGateway)
	await(t, harness.RedundantLayer, "a transfer has failed", func() bool { return failures() > before })
	assert.Equal(t, 1, copies())
	n.shell(t, replaceFile, "activation-2.secret", secret)
	await(t, harness.RedundantLayer, "both replicas have the key", func() bool { return copies() == 2 })
}
