package console

import (
	"crypto/rand"
	"net/http"
	"regexp"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/platform/shell"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

type loginView struct {
	Next string
	// File is the path of the token, quoted for a shell; only users of this machine are told.
	File   string
	Failed bool
}

// authenticated shows users without a role how to sign in, instead of the page.
func (c *Console) authenticated(next func(http.ResponseWriter, *request)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		u := c.userOf(r)
		var malformed error
		if r.Method == http.MethodPost { // a sign-in must lead back to the form for the same object
			malformed = r.ParseForm()
			r.URL = formAddress(r)
		}
		if u.Role == "" {
			c.showLogin(w, r, http.StatusUnauthorized, loginView{Next: r.URL.RequestURI()})
			return
		}
		next(w, &request{Request: r, user: u, snapshot: c.Monitor.Current(r.Context()), formErr: malformed})
	}
}

func (c *Console) showLogin(w http.ResponseWriter, r *http.Request, code int, v loginView) {
	if file := c.Config.OperatorTokenFile; file != "" && c.Config.admitsAsViewer(r) {
		v.File = shell.Path(file)
	}
	c.write(w, &frame{template: "login", code: code, Title: "Sign in", URL: r.URL, Data: v})
}

func (c *Console) loginForm(w http.ResponseWriter, r *http.Request) {
	c.showLogin(w, r, http.StatusOK, loginView{Next: r.FormValue("next")})
}

// login starts a session with the role of the submitted token, and redirects to the page that the user came from.
func (c *Console) login(w http.ResponseWriter, r *http.Request) {
	g := c.currentGate()
	role := g.roleOfToken(strings.TrimSpace(r.PostFormValue("token")))
	next := r.PostFormValue("next")
	if role == "" {
		c.refused.WithLabelValues("token").Inc()
		c.showLogin(w, r, http.StatusUnauthorized, loginView{Next: next, Failed: true})
		return
	}
	c.Log.Info("console session started", "role", role, "address", r.RemoteAddr)
	s := session{role: role, id: rand.Text(), expires: time.Now().Add(sessionTTL), client: c.Config.clientOf(r)}
	g.setCookie(w, r, g.encode(s), sessionTTL)
	if !localPath.MatchString(next) {
		next = "/"
	}
	if role == operator {
		next += "#session-key=" + g.key(s) // for session.js
	}
	http.Redirect(w, r, next, http.StatusSeeOther)
}

// localPath matches addresses that no browser reads as an address on another host.
var localPath = regexp.MustCompile(`^/[a-z][\w./?&=%+*~:,-]*$`)

// logout keeps the cookie if the session could not be ended, so that the user can try again.
func (c *Console) logout(w http.ResponseWriter, r *http.Request) {
	if s, ok := c.sessionOf(r); ok {
		if err := c.endSession(r.Context(), s); err != nil {
			c.Log.Warn("ending a console session failed", "role", s.role, telemetry.KeyErr, err)
			http.Error(w, "You are still signed in, because activation could not record the sign-out. Reload this "+
				"page to try again.", http.StatusServiceUnavailable)
			return
		}
		c.Log.Info("console session ended", "role", s.role, "address", r.RemoteAddr)
	}
	c.currentGate().setCookie(w, r, "", -time.Second)
	http.Redirect(w, r, "/", http.StatusSeeOther)
}
