package console

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/services/api-gateway/internal/serve"
)

// Roles.
const (
	viewer   = "viewer"
	operator = "operator"
)

// user is the sender of a request. Without a role, nothing may be read.
type user struct {
	Name, Role string
	// Session is set if the user can sign out.
	Session bool
}

// Operator reports whether the user may act.
func (u user) Operator() bool { return u.Role == operator }

// gate authenticates users. A cookie is signed with the token of its role, so all gateways accept it,
// and a new token ends all sessions. Only sessions that were ended are stored.
type gate struct {
	cfg     *Config
	proxies connlimit.Proxies
	tokens  map[string]string // by role
	// cookie differs between nodes, because the ports of a host share their cookies.
	cookie string
}

// newGate prepares the authentication. Behind a proxy it parses the trusted networks. Otherwise it reads the operator's
// token, and the viewer's token if there is one.
func newGate(cfg *Config, files *serve.TokenFiles) (g *gate, err error) {
	g = &gate{cfg: cfg, tokens: make(map[string]string)}
	if cfg.Auth == AuthProxy {
		g.proxies, err = cfg.proxies()
		return g, err
	}
	for role, file := range map[string]string{operator: cfg.OperatorTokenFile, viewer: cfg.ViewerTokenFile} {
		if file == "" && role == viewer {
			continue
		}
		if g.tokens[role], err = files.Read(file); err != nil {
			return nil, fmt.Errorf("console-%s-token-file: %w", role, err)
		}
	}
	if g.tokens[viewer] == g.tokens[operator] {
		return nil, errors.New("console-viewer-token-file contains the operator token; use a different token")
	}
	g.cookie = "smeshery-" + g.sign(operator, "cookie")[:8]
	return g, nil
}

// currentGate reads the tokens for each request, so that new ones need no restart. While they are unusable, it returns
// a gate that accepts no token and no session.
func (c *Console) currentGate() *gate {
	g, err := newGate(&c.Config, &c.tokens)
	if err != nil {
		c.tokenWarnings.Do(func() { c.Log.Warn("reading the console's tokens failed", telemetry.KeyErr, err) })
		return &gate{cfg: &c.Config}
	}
	return g
}

func (g *gate) sign(role, text string) string {
	mac := hmac.New(sha256.New, []byte(g.tokens[role]))
	mac.Write([]byte("console " + text))
	return hex.EncodeToString(mac.Sum(nil))
}

// roleOfToken returns "" for an unknown token.
func (g *gate) roleOfToken(token string) string {
	for role, expected := range g.tokens {
		if hmac.Equal([]byte(token), []byte(expected)) {
			return role
		}
	}
	return ""
}

func (c *Console) userOf(r *http.Request) user {
	if c.Config.Auth == AuthProxy {
		return c.currentGate().proxiedUser(r)
	}
	if s, ok := c.sessionOf(r); ok && !c.endedSessions(r.Context()).Contains(s.id, s.role == operator, s.expires) {
		return user{Name: s.role, Role: s.role, Session: true}
	}
	if c.Config.admitsAsViewer(r) {
		return user{Role: viewer}
	}
	return user{}
}

// proxiedUser returns the user whom a trusted proxy names in its header. For any other request it returns the zero
// user.
func (g *gate) proxiedUser(r *http.Request) user {
	if !g.proxies.Contains(remoteAddr(r)) {
		return user{}
	}
	names := r.Header.Values(g.cfg.UserHeader)
	if len(names) != 1 || names[0] == "" { // with two headers, the client has forged one
		return user{}
	}
	name := names[0]
	groups := strings.Split(strings.Join(r.Header.Values(g.cfg.GroupsHeader), ","), ",")
	for _, entry := range g.cfg.Operators {
		if namesUser(entry, name, groups) {
			return user{Name: name, Role: operator}
		}
	}
	return user{Name: name, Role: viewer}
}

// namesUser reports whether an entry of the list of operators, NAME or group:NAME, applies to a user.
func namesUser(entry, name string, groups []string) bool {
	group, isGroup := strings.CutPrefix(entry, "group:")
	if !isGroup {
		return entry == name
	}
	return group != "" && slices.ContainsFunc(groups, func(g string) bool { return strings.TrimSpace(g) == group })
}

func remoteAddr(r *http.Request) netip.Addr {
	from, _ := netip.ParseAddrPort(r.RemoteAddr) // the zero address is in no network
	return from.Addr().Unmap()
}

// setCookie deletes the cookie if ttl is negative.
func (g *gate) setCookie(w http.ResponseWriter, r *http.Request, value string, ttl time.Duration) {
	http.SetCookie(w, &http.Cookie{
		Name: g.cookie, Value: value, Path: "/", MaxAge: int(ttl.Seconds()),
		HttpOnly: true, SameSite: http.SameSiteLaxMode,
		Secure: strings.HasPrefix(r.Header.Get("Origin"), "https:"),
	})
}
