package apigateway_test

import (
	"cmp"
	"encoding/csv"
	"encoding/hex"
	"errors"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
	"github.com/smeshery/smeshery/services/api-gateway/gatewaytest"
)

const (
	operatorToken = "0123456789abcdef0123456789abcdef-operator"
	viewerToken   = "0123456789abcdef0123456789abcdef-viewer"
)

// visitor is a client of a console, with cookies. No activation runs, so actions that are allowed fail
// with status 503.
type visitor struct {
	t testing.TB
	*gateway
	client *http.Client
	// tokenFile has the operator's token.
	tokenFile string
	// key is that of the last session. Like a browser, the visitor adds it to its actions.
	key string
}

func visit(t testing.TB, g *gateway, c settings.Console, change ...func(*apigateway.Config)) *visitor {
	dir := t.TempDir()
	c.Listener, c.OperatorTokenFile, c.ViewerTokenFile = cmp.Or(c.Listener, "127.0.0.1:0"), filepath.Join(dir, "o"),
		filepath.Join(dir, "v")
	require.NoError(t, errors.Join(os.WriteFile(c.OperatorTokenFile, []byte(operatorToken+"\n"), 0o600),
		os.WriteFile(c.ViewerTokenFile, []byte(viewerToken), 0o600)))
	if g == nil {
		g = &gateway{World: seedtest.Start(t)}
	}
	jar, _ := cookiejar.New(nil)
	return &visitor{t, g.another(t, func(cfg *apigateway.Config) {
		cfg.Console, cfg.ConsoleAnyPort = c, true
		for _, f := range change {
			f(cfg)
		}
	}), &http.Client{
		Jar: jar, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}, c.OperatorTokenFile, ""}
}

// send takes "METHOD PATH [FORM]", and names and values of headers.
func (v *visitor) send(line string, headers ...string) (*http.Response, string) {
	parts := append(strings.Fields(line), "")
	if v.key != "" && strings.HasPrefix(line, "POST /actions/") {
		parts[2] = "credential=" + v.key + "&" + parts[2]
	}
	r, err := http.NewRequest(parts[0], "http://"+v.service.Addr(apigateway.Console).String()+parts[1],
		strings.NewReader(parts[2]))
	require.NoError(v.t, err)
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	for h := range slices.Chunk(headers, 2) {
		r.Header.Add(h[0], h[1])
	}
	r.Host = r.Header.Get("Host")
	resp, err := v.client.Do(r)
	require.NoError(v.t, err)
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	require.NoError(v.t, err)
	if _, key, found := strings.Cut(resp.Header.Get("Location"), "#session-key="); found {
		v.key = key
	}
	return resp, string(body)
}

func (v *visitor) expect(code int, text, line string, headers ...string) http.Header {
	v.t.Helper()
	resp, body := v.send(line, headers...)
	require.Equal(v.t, code, resp.StatusCode, "%.100s\n%s", line, body)
	require.Contains(v.t, body, text, line)
	require.Contains(v.t, resp.Header.Get("Content-Security-Policy"), "default-src 'none'")
	return resp.Header
}

const unaudited = "nothing was done, because activation could not write the audit log"

func TestConsole_Sessions(t *testing.T) {
	t.Parallel()
	v := visit(t, nil, settings.Console{Auth: "session"})
	for _, line := range []string{
		"GET /", "GET /identities.csv", "GET /search?q=1", "GET /unknown", "POST /actions/stop",
		"POST /login token=wrong", "POST /login",
	} {
		v.expect(401, "Sign in", line, "X-Forwarded-Email", "root")
	}
	v.expect(401, "Sign in", "GET /", "Accept", "text/event-stream")
	for next, expected := range map[string]string{
		"/work": "/work", "//evil.example": "/", `/\evil.example`: "/",
		"https://evil.example": "/", "/a/..//evil.example": "/evil.example",
	} {
		require.Equal(t, expected, v.expect(303, "", "POST /login token="+viewerToken+"&next="+next).Get("Location"))
	}
	v.expect(200, "Rewards per epoch", "GET /")
	for _, action := range []string{
		"start", "stop", "coinbase", "add-identities", "initialize", "check-data", "schedule", "log-level",
		"test-webhook",
	} {
		v.expect(403, "actions require the operator", "POST /actions/"+action)
	}
	require.Contains(t, v.expect(303, "", "POST /login token="+operatorToken).Get("Set-Cookie"),
		"HttpOnly; SameSite=Lax")
	v.expect(503, unaudited, "POST /actions/log-level module=hare&level=debug")
	v.expect(200, "log level is <code>info</code>.", "GET /actions/log-level")
	v.expect(403, "another site", "POST /actions/stop", "Sec-Fetch-Site", "same-site")
	v.expect(403, "another site", "POST /actions/stop", "Origin", "http://127.0.0.1:1")
	v.expect(200, `name="coinbase" value=""`, "GET /actions/coinbase?coinbase=thief")
}

func TestConsole_FollowsTheFileOfTheToken(t *testing.T) {
	t.Parallel()
	v := visit(t, nil, settings.Console{Auth: "session"})
	v.expect(303, "", "POST /login token="+operatorToken)
	const renewed = operatorToken + "-renewed"
	require.NoError(t, os.WriteFile(v.tokenFile, []byte(renewed), 0o600))
	v.expect(401, "Sign in", "GET /")
	v.expect(401, "Sign in", "POST /login token="+operatorToken)
	v.expect(303, "", "POST /login token="+renewed)
	v.expect(200, "Overview", "GET /")

	require.NoError(t, os.WriteFile(v.tokenFile, nil, 0o600))
	v.expect(401, "Sign in", "GET /")
	v.expect(401, "Sign in", "POST /login token=")
}

func TestConsole_Proxy(t *testing.T) {
	t.Parallel()
	c := settings.Console{
		Auth: "proxy", Proxies: []string{"127.0.0.0/8"}, UserHeader: "User",
		GroupsHeader: "Groups", Operators: []string{"ada", "group:ops"},
	}
	v := visit(t, nil, c)
	v.expect(401, "behind a proxy", "GET /")
	v.expect(401, "behind a proxy", "POST /login token="+operatorToken)
	v.expect(401, "behind a proxy", "GET /", "User", "ada", "User", "bob")
	v.expect(200, "bob (viewer)", "GET /", "User", "bob")
	v.expect(403, "console-operators", "POST /actions/stop", "User", "group:ops", "Groups", "ada")
	v.expect(503, unaudited, "POST /actions/stop", "User", "ada")
	v.expect(503, unaudited, "POST /actions/stop", "User", "bob", "Groups", "staff, ops")
	c.Proxies = []string{"10.0.0.0/8"}
	visit(t, v.gateway, c).expect(401, "behind a proxy", "GET /", "User", "ada", "X-Forwarded-For", "10.0.0.1")
}

func TestConsole_Forwarded(t *testing.T) {
	t.Parallel()
	v := visit(t, nil, settings.Console{Auth: "forwarded"})
	v.expect(200, "Overview", "GET /", "Host", "127.0.0.1:10088")
	v.expect(403, "as localhost", "GET /", "Host", "rebound.example")
	v.expect(403, "actions require the operator", "POST /actions/stop")

	cfg := gatewaytest.Config()
	cfg.Standalone = true
	cfg.Console = settings.Console{Auth: "forwarded", Listener: ":80"}
	require.NoError(t, cfg.Pages().Validate())
	cfg.Console.Auth = "local"
	require.ErrorContains(t, cfg.Pages().Validate(), "anyone who can reach :80")
}

func TestConsole_RefusesToBeOpen(t *testing.T) {
	for expected, c := range map[string]settings.Console{
		"anyone who can reach :81":        {Listener: ":81", Auth: "forwarded"},
		"anyone who can reach :80":        {Listener: ":80", Auth: "local"},
		"anyone who can reach 0.0.0.0:80": {Listener: "0.0.0.0:80", Auth: "local"},
		`not "none"`:                      {Listener: ":80", Auth: "none"},
		"needs console-user-header":       {Listener: ":80", Auth: "proxy", UserHeader: "User"},
		"expected a network": {
			Listener: ":80", Auth: "proxy", UserHeader: "User", Proxies: []string{"proxy"},
		},
	} {
		cfg := gatewaytest.Config()
		cfg.Console = c
		require.ErrorContains(t, cfg.Validate(), expected)
	}
	cfg := gatewaytest.Config()
	cfg.PublicServices = []string{"smeshery"}
	require.ErrorContains(t, cfg.Validate(), "which is meant for the operator")
}

func TestConsole_BadInput(t *testing.T) {
	t.Parallel()
	v := visit(t, nil, settings.Console{Auth: "forwarded"})
	v.expect(303, "", "POST /login token="+operatorToken)
	for line, text := range map[string]string{
		"GET /layers/-1":  "expected a number",
		"GET /blocks/xyz": "40 hexadecimal digits", "GET /accounts/sm1": "an address on this network",
		"GET /identities?sort=age":          "expected one of data,",
		"GET /identities.csv?state=%3Cb%3E": "&lt;b&gt;", "GET /rewards.csv": "account is",
		"GET /accounts?offset=999999999": "from 0 to 200000",

		"POST /actions/add-identities count=10001&prefix=a": "expected 1 to 10000",
		"POST /actions/add-identities count=1&prefix=../a":  "prefix is",
		"POST /actions/schedule schedule=late":              "expected default or auto",
		"POST /actions/coinbase":                            "coinbase is missing",
		"POST /actions/coinbase coinbase=sm1":               "expected an address",
		"POST /actions/check-data percent=NaN":              "0.0001 to 100",
		"POST /actions/log-level module=x&level=info":       "*, hare, mesh",
		"POST /actions/stop identity=%zz":                   "invalid URL escape",
		"POST /actions/stop " + strings.Repeat("a", 65<<10): "too large",

		"POST /actions/coinbase coinbase=" + address.Text(v.Seed.Network().HRP, wire.Address{}): "the zero address",
	} {
		v.expect(400, text, line)
	}
	id := strings.Repeat("ab", 32)
	for _, path := range []string{
		"/a/b", "/identities/a", "/layers/4294967295", "/blocks/" + id[:40], "/atxs/" + id, "/transactions/" + id,
		"/actions/a", "/search?q=" + id,
	} {
		v.expect(404, "The search above finds", "GET "+path)
	}
}

// The compiler does not check templates. So this follows some links of each kind.
func TestConsole_LinkedPagesRender(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	v := visit(t, nil, settings.Console{Auth: "forwarded"})
	var smesher []byte
	require.NoError(t, storetest.Open(t, v.URL, "activation").QueryRow(t.Context(),
		"SELECT node_id FROM atxs").Scan(&smesher))
	link := regexp.MustCompile(`href="((/\w+/?)[\w-]*)"`)
	paths, kinds := []string{"/", "/atxs?identity=" + hex.EncodeToString(smesher)}, make(map[string]int)
	for i := 0; i < len(paths); i++ {
		resp, body := v.send("GET " + paths[i])
		require.NotEqual(t, 500, resp.StatusCode, paths[i]) // 503 is right for the peers, because no gossip runs
		for _, m := range link.FindAllStringSubmatch(body, -1) {
			if !slices.Contains(paths, m[1]) && kinds[m[2]] < 20 {
				paths = append(paths, m[1])
				kinds[m[2]]++
			}
		}
	}
	for _, kind := range []string{"/atxs/", "/layers/", "/blocks/", "/transactions/", "/accounts/", "/work"} {
		require.Contains(t, kinds, kind)
	}
}

func FuzzConsole_Addresses(f *testing.F) {
	paths := []string{
		"/search?q=", "/layers/", "/layers?offset=", "/blocks/", "/accounts/", "/atxs?identity=", "/identities?q=",
		"/work?offset=", "/actions?before=", "/transactions.csv?account=", "/farm?q=", "/machine?name=", "/disk?place=",
	}
	for i := range paths {
		f.Add(uint8(i), "<injected>\x00\xff")
		f.Add(uint8(i), "200000")
	}
	v := visit(f, nil, settings.Console{Auth: "forwarded"})
	f.Fuzz(func(t *testing.T, path uint8, text string) {
		resp, body := (&visitor{t, v.gateway, v.client, v.tokenFile, ""}).send("GET " + paths[int(path)%len(paths)] +
			url.QueryEscape(text[:min(len(text), 1000)]))
		require.Less(t, resp.StatusCode, 500, body)
		require.NotContains(t, body, "<injected")
	})
}

func TestConsole_SearchAndExport(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	v := visit(t, nil, settings.Console{Auth: "forwarded"})
	db := storetest.Open(t, v.URL, "state")
	var sender, id, block []byte
	var touched int
	require.NoError(t, db.QueryRow(t.Context(),
		`SELECT principal, id, block, (SELECT count(*) FROM results WHERE principal = ANY (addresses))
		FROM transactions JOIN results USING (id) ORDER BY 4 DESC`).Scan(&sender, &id, &block, &touched))
	account := address.Text(v.Seed.Network().HRP, wire.Address(sender))
	for text, page := range map[string]string{
		"12": "/layers/", account: "/accounts/",
		hex.EncodeToString(id): "/transactions/", hex.EncodeToString(block): "/blocks/",
	} {
		require.Equal(t, page+text, v.expect(303, "", "GET /search?q="+text).Get("Location"))
		v.expect(200, text, "GET "+page+text)
	}
	rows := func(path string) [][]string {
		_, body := v.send("GET " + path)
		all, err := csv.NewReader(strings.NewReader(body)).ReadAll()
		require.NoError(t, err)
		return all[1:]
	}
	isOpening := func(row []string) bool { return row[3] == "opening balance" }
	require.Len(t, slices.DeleteFunc(rows("/transactions.csv?account="+account), isOpening), touched)

	// Pages of the export end within a layer.
	coinbase := wire.Address{23: 7}
	_, err := db.Exec(t.Context(), "INSERT INTO rewards (node_id, layer, coinbase, total_reward, layer_reward) "+
		"SELECT sha256(int4send(n)), n / 700, $1, 1500000001, 1 FROM generate_series(1, 4001) AS n", coinbase[:])
	require.NoError(t, err)
	paid := rows("/rewards.csv?account=" + address.Text(v.Seed.Network().HRP, coinbase))
	require.Len(t, paid, 4001)
	require.Equal(t, []string{"5", "1.500000001"}, []string{paid[4000][1], paid[4000][5]})

	v.addIdentity("=formula.key")
	require.Equal(t, "'=formula.key", rows("/identities.csv")[0][0])
	epochs := rows("/epochs.csv?identity=%3Dformula.key")
	for i, row := range epochs {
		require.Equal(t, strconv.Itoa(len(epochs)+1-i), row[0], "each epoch once, down to the first that pays")
	}
	require.NotEmpty(t, epochs)
}

func (v *visitor) addIdentity(name string) {
	_, err := storetest.Open(v.t, v.URL, "activation").Exec(v.t.Context(),
		"INSERT INTO steps (node_id, name, step) VALUES (sha256(''), $1, 'stopped')", name)
	require.NoError(v.t, err)
	require.Eventually(v.t, func() bool {
		_, err := pb.NewNodeServiceClient(v.conn).GetIdentity(v.t.Context(), &pb.GetIdentityRequest{Identity: name})
		return err == nil
	}, timeout, 50*time.Millisecond)
}

func TestConsole_SpellsOutTheStateOfAnIdentity(t *testing.T) {
	t.Parallel()
	v := visit(t, nil, settings.Console{Auth: "forwarded"})
	v.addIdentity("known.key")
	_, err := storetest.Open(t, v.URL, "activation").Exec(t.Context(), "UPDATE steps SET step = 'waiting_for_poet'")
	require.NoError(t, err)
	history, err := pb.NewNodeServiceClient(v.conn).GetIdentity(t.Context(), &pb.GetIdentityRequest{Identity: "known"})
	require.NoError(t, err)
	require.Equal(t, pb.IdentityState_waiting_for_poet, history.Identity.State)

	v.expect(200, "state=waiting_for_poet", "GET /")
	v.expect(200, "known.key", "GET /identities?state=waiting_for_poet")
	v.expect(200, "waiting for PoET", "GET /identities/known")
	v.expect(200, ",waiting_for_poet,", "GET /identities.csv")
}

func TestConsole_DatabaseUnavailable(t *testing.T) {
	t.Parallel()
	v := visit(t, nil, settings.Console{Auth: "forwarded"})
	v.addIdentity("known.key")
	owner, err := store.Connect(t.Context(), v.URL)
	require.NoError(t, err)
	defer owner.Close(t.Context())
	_, err = owner.Exec(t.Context(), "REVOKE USAGE ON SCHEMA activation, consensus FROM "+store.ReaderRole)
	require.NoError(t, err)

	_, err = pb.NewNodeServiceClient(v.conn).GetWork(t.Context(), new(pb.GetWorkRequest))
	require.Equal(t, codes.Unavailable, status.Code(err))
	v.expect(200, "permission denied for schema", "GET /")
	v.expect(200, "known.key", "GET /identities")
	v.expect(200, "The history is currently unavailable", "GET /identities/known")
	v.expect(503, "could not be read.</strong> Their values are from <time", "GET /layers")
}

func TestConsole_FutureIsNotPast(t *testing.T) {
	t.Parallel()
	v := visit(t, nil, settings.Console{Auth: "forwarded"})
	v.expect(200, `<span class="badge idle">not started</span></td><td class="number">–</td><td class="number">0 SMH`,
		"GET /")

	token := filepath.Join(t.TempDir(), "token")
	require.NoError(t, os.WriteFile(token, []byte(operatorToken), 0o600))
	v.gateway = v.another(t, func(cfg *apigateway.Config) {
		cfg.Console = settings.Console{Auth: "forwarded", Listener: "127.0.0.1:0", OperatorTokenFile: token}
		cfg.Network.Genesis.Time = v.Seed.Now().Add(time.Hour)
	})
	v.expect(200, "The network has not started", "GET /")
	v.expect(200, "The first layer begins", "GET /layers")
	v.expect(404, "Layer 0 has not started", "GET /layers/0")
}
