package apigateway_test

import (
	"io"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
)

// replica starts a console with sessions, whose visitor sends only the cookies that it is given.
func replica(t *testing.T, g *gateway) *visitor {
	v := visit(t, g, settings.Console{Auth: "session"})
	v.client.Jar, v.client.Timeout = nil, timeout
	return v
}

// signIn returns the cookie of a new session.
func (v *visitor) signIn(token string) string {
	cookie, _, _ := strings.Cut(v.expect(303, "", "POST /login token="+token).Get("Set-Cookie"), ";")
	return cookie
}

func TestConsole_SignOutEndsTheSessionEverywhere(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	first := replica(t, nil)
	second := replica(t, first.gateway)
	copied, other := first.signIn(operatorToken), first.signIn(operatorToken)
	refused := first.expect(503, "You are still signed in", "POST /logout", "Cookie", copied)
	require.Empty(t, refused.Get("Set-Cookie"), "the user needs the cookie to try again")

	first.RunActivation()
	page, err := http.NewRequest(http.MethodGet, "http://"+second.service.Addr(apigateway.Console).String(), nil)
	require.NoError(t, err)
	page.Header = http.Header{"Accept": {"text/event-stream"}, "Cookie": {copied}}
	stream, err := second.client.Do(page)
	require.NoError(t, err)
	defer stream.Body.Close()
	require.Equal(t, 200, stream.StatusCode)

	require.Contains(t, first.expect(303, "", "POST /logout", "Cookie", copied).Get("Set-Cookie"), "Max-Age=0")
	for _, v := range []*visitor{first, second, replica(t, first.gateway)} {
		v.expect(401, "Sign in", "GET /", "Cookie", copied)
		v.expect(401, "Sign in", "POST /actions/stop", "Cookie", copied)
		v.expect(200, "Sign out", "GET /", "Cookie", other)
	}
	_, err = io.Copy(io.Discard, stream.Body)
	require.NoError(t, err, "the stream must end")

	// Without the table, a gateway uses its copy. One that starts accepts only sessions that begin later.
	_, err = storetest.Open(t, first.URL, "").Exec(t.Context(),
		"REVOKE SELECT ON activation.ended_sessions FROM "+store.ReaderRole)
	require.NoError(t, err)
	second.expect(401, "Sign in", "GET /", "Cookie", copied)
	second.expect(200, "Sign out", "GET /", "Cookie", other)
	late := replica(t, first.gateway)
	late.expect(401, "Sign in", "GET /", "Cookie", copied)
	late.expect(200, "Sign out", "GET /", "Cookie", late.signIn(viewerToken))
}

func TestConsole_EndedSessionsAreBounded(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	v := replica(t, nil)
	v.RunActivation()
	operator, copied := v.signIn(operatorToken), v.signIn(viewerToken)
	v.expect(303, "", "POST /logout", "Cookie", copied)
	conn := v.Connect(contract.APIService)
	end := func(id string, ttl time.Duration) error {
		_, err := bus.Request(t.Context(), conn, contract.EndSession(), contract.EndSessionRequest{
			Session: id, Expires: time.Now().Add(ttl),
		})
		return err
	}
	require.ErrorIs(t, end("for ever", 25*time.Hour), bus.BadRequest)
	for i := range read.MaxEndedSessions + 10 {
		require.NoError(t, end(strconv.Itoa(i), 12*time.Hour))
	}
	var rows int
	require.NoError(t, seedtest.Reader(t, v.URL).QueryRow(t.Context(),
		"SELECT count(*) FROM activation.ended_sessions").Scan(&rows))
	require.Equal(t, read.MaxEndedSessions+1, rows)
	v.expect(401, "Sign in", "GET /", "Cookie", copied)
	v.expect(200, "Sign out", "GET /", "Cookie", operator)
	v.expect(200, "Sign out", "GET /", "Cookie", v.signIn(viewerToken))
}
