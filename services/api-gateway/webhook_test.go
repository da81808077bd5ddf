package apigateway_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
)

func TestWebhook_TestMessage(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	bodies := make(chan string, 16)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); r.URL.Path == "/hook" {
			bodies <- string(body)
		} else {
			http.NotFound(w, r)
		}
	}))
	t.Cleanup(server.Close)
	file, g := filepath.Join(t.TempDir(), "url"), start(t)
	g.RunActivation()
	test := func(g *gateway) error {
		_, err := pb.NewActionServiceClient(g.conn).TestWebhook(t.Context(), new(pb.TestWebhookRequest))
		return err
	}
	require.ErrorContains(t, test(g), "no webhook is configured")

	require.NoError(t, os.WriteFile(file, []byte(server.URL+"/wrong"), 0o600))
	g = g.another(t, func(c *apigateway.Config) { c.Webhook.URLFile = file })
	err := test(g)
	require.Equal(t, codes.FailedPrecondition, status.Code(err))
	require.ErrorContains(t, err, "HTTP status 404")

	require.NoError(t, os.WriteFile(file, []byte(server.URL+"/hook"), 0o600))
	require.NoError(t, test(g))
	var all string
	for len(bodies) > 0 { // the problems of the node may come before it
		all += <-bodies
	}
	require.Contains(t, all, "this is a test")
}
