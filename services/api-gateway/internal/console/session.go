package console

import (
	"context"
	"crypto/hmac"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

const (
	sessionTTL = 12 * time.Hour
	// Ended sessions are read for each request, with a short timeout because pages must show an outage of Postgres,
	// and at an interval, so that the copy for such an outage is recent.
	endedTimeout  = time.Second
	endedInterval = 2 * time.Second
	// endTimeout bounds the request that ends a session.
	endTimeout = 5 * time.Second
)

// session is the content of a cookie.
type session struct {
	role, id string
	expires  time.Time
	// client is the user of this machine for whom alone the cookie is valid; empty if it is valid for all.
	client string
}

// encode returns a cookie's value.
func (g *gate) encode(s session) string {
	text := fmt.Sprintf("%s.%s.%d", s.role, s.id, s.expires.UnixMicro())
	return text + "." + g.sign(s.role, text+" "+s.client)
}

// key returns the secret that the actions of a session need. Only the reply to the sign-in has it, so a server on
// another port of this host, to which the browser sends the cookie too, cannot learn it.
func (g *gate) key(s session) string { return g.sign(s.role, "key "+s.id) }

// hasCredential reports whether a submitted form has the key of the request's session, or the operator's token.
func (c *Console) hasCredential(r *http.Request) bool {
	g := c.currentGate()
	credential := strings.TrimSpace(r.PostFormValue("credential"))
	s, hasSession := c.sessionOf(r)
	isKey := hasSession && hmac.Equal([]byte(credential), []byte(g.key(s)))
	return isKey || g.roleOfToken(credential) == operator
}

// decode returns false for a cookie that is not valid.
func (g *gate) decode(value, client string, now time.Time) (session, bool) {
	parts := strings.SplitN(value, ".", 4)
	if len(parts) < 4 {
		return session{}, false
	}
	expires, err := strconv.ParseInt(parts[2], 10, 64)
	s := session{role: parts[0], id: parts[1], expires: time.UnixMicro(expires), client: client}
	if err != nil || g.tokens[s.role] == "" {
		return s, false
	}
	authentic := hmac.Equal([]byte(value), []byte(g.encode(s)))
	return s, authentic && now.Before(s.expires)
}

// sessionOf returns the session of a request's cookie, which may have been ended.
func (c *Console) sessionOf(r *http.Request) (session, bool) {
	g := c.currentGate()
	cookie, err := r.Cookie(g.cookie)
	if err != nil {
		return session{}, false
	}
	return g.decode(cookie.Value, c.Config.clientOf(r), time.Now())
}

// endedCopy has the ended sessions for an outage of Postgres.
type endedCopy struct {
	reads atomic.Uint64
	mu    sync.Mutex
	// last is the result of the read with the number lastRead.
	last     *activation.EndedSessions
	lastRead uint64
}

// renew returns the result of the successful read that began last. An earlier read may end later, and lack a session.
func (e *endedCopy) renew(read func() (*activation.EndedSessions, error)) *activation.EndedSessions {
	number := e.reads.Add(1)
	ended, err := read()
	e.mu.Lock()
	defer e.mu.Unlock()
	if err == nil && number > e.lastRead {
		e.last = ended
		e.lastRead = number
	}
	return e.last
}

// endedSessions returns the last copy while Postgres is unavailable.
func (c *Console) endedSessions(ctx context.Context) *activation.EndedSessions {
	ctx, cancel := context.WithTimeout(ctx, endedTimeout)
	defer cancel()
	return c.ended.renew(func() (*activation.EndedSessions, error) {
		return activation.ReadEndedSessions(ctx, c.Node.DB, time.Now())
	})
}

// followEndedSessions renews the copy until ctx ends.
func (c *Console) followEndedSessions(ctx context.Context) {
	interval := endedInterval
	if c.Config.Auth != AuthSession { // sessions end at the console that began them, or there are none
		interval = contract.RepairInterval(c.Node.Network.LayerDuration)
	}
	for range actor.Every(ctx, interval) {
		c.endedSessions(ctx)
	}
}

// endSession returns when no gateway accepts the session any more.
func (c *Console) endSession(ctx context.Context, s session) error {
	ctx, cancel := context.WithTimeout(ctx, endTimeout)
	defer cancel()
	_, err := bus.Request(ctx, c.Node.Bus, contract.EndSession(), contract.EndSessionRequest{
		Session: s.id, Operator: s.role == operator, Expires: s.expires,
	})
	c.endedSessions(ctx)
	return err
}
