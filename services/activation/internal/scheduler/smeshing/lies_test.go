package smeshing

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/clock/clocktest"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets/poetstest"
)

// The steps at which a server can lie, by the beginnings of their paths.
const (
	atInfo, atPow, atCertify = "/v1/info", "/v1/pow_params", rest.CertifyPath
	atSubmit, atProof        = "/v1/submit", "/v1/proofs"
)

// Reasons in the status. With slow, the reason is known only when the time is up. With varies, the first
// identities after each start are accepted.
const (
	harmless, slow  = "", "slow"
	varies          = "varies"
	invalid, forged = "invalid reply", "invalid proof"
	notMember       = "round does not contain the challenge"
	tooDifficult    = "proof of work is too difficult"
	redirected      = "redirect refused; configure the final address"
)

// lie is a false reply at one step. Otherwise the liar is a PoET whose proofs are too short for a tick.
type lie struct {
	at, name, reason string
	reply            func(*exchange)
}

// exchange is a request to a liar.
type exchange struct {
	*liar
	w http.ResponseWriter
	r *http.Request
}

// lies has each fault of HTTP at each step, and the false contents of each step.
func lies() []lie {
	all := []lie{
		{atInfo, "other phase shift", "PoET's phase shift differs from its schedule",
			info(func(_ *exchange, i *rest.Info) { i.PhaseShift++ })},
		{atInfo, "key of the honest PoET", harmless,
			info(func(x *exchange, i *rest.Info) { i.ServicePubkey = x.honest.Rest.Info.ServicePubkey })},
		{atInfo, "changed key", harmless, info(func(x *exchange, i *rest.Info) {
			i.ServicePubkey = bytes.Repeat([]byte{byte(x.told.Load())}, 32)
		})},
		{atInfo, "long key", harmless, info(func(_ *exchange, i *rest.Info) { i.ServicePubkey = make([]byte, 999) })},
		{atInfo, "certifier without a URL", harmless, certifierAt("%zz\x00", 32)},
		{atInfo, "certifier in a file", harmless, certifierAt("file:///dev/zero", 32)},
		{atInfo, "certifier with a long key", harmless, certifierAt("http://127.0.0.1:1", 999)},
		{atPow, "difficulty 200", tooDifficult, pow(poet.PowParams{Difficulty: 200})},
		{atPow, "difficulty 32", slow, pow(poet.PowParams{Difficulty: 32})},
		{atPow, "long challenge", invalid, pow(poet.PowParams{Challenge: make([]byte, 999)})},
		{atPow, "false challenge", "HTTP status 400", pow(poet.PowParams{Challenge: []byte{1}})},
		{atCertify, "other identity", harmless, certificate(func(c *poet.Certificate) { c.Pubkey[0]++ })},
		{atCertify, "expired", harmless, certificate(func(c *poet.Certificate) { c.Expiration = new(uint64(1)) })},
		{atSubmit, "NUL in the round", invalid,
			registered(func(_ *exchange, r *rest.Registered) { r.RoundID = "1\x00" })},
		{atSubmit, "long round", invalid,
			registered(func(_ *exchange, r *rest.Registered) { r.RoundID = strings.Repeat("1", 33) })},
		{atSubmit, "false round", harmless, registered(func(_ *exchange, r *rest.Registered) { r.RoundID = "99" })},
		{atSubmit, "a round for each identity", varies,
			registered(func(x *exchange, r *rest.Registered) { r.RoundID = fmt.Sprint(x.told.Load()) })},
		{atSubmit, "round ends in 290 years", harmless,
			registered(func(_ *exchange, r *rest.Registered) { r.Remaining = 290 * 365 * 24 * time.Hour })},
		{atSubmit, "round ended long ago", harmless,
			registered(func(_ *exchange, r *rest.Registered) { r.Remaining = -1000 * time.Hour })},
		{atSubmit, "never authorized", "HTTP status 401", status(401)},
		{atSubmit, "conflict", "HTTP status 409", status(409)},
		{atProof, "never ready", "HTTP status 404", status(404)},
		{atProof, "false root", forged, proof(func(_ *exchange, p *rest.Proof) { p.Proof.Root[0] ^= 1 })},
		{atProof, "more leaves", forged, proof(func(_ *exchange, p *rest.Proof) { p.Proof.LeafCount *= 1000 })},
		{atProof, "too many nodes", forged,
			proof(func(_ *exchange, p *rest.Proof) { p.Proof.ProofNodes = make([][]byte, 10_000) })},
		{atProof, "short key", forged, proof(func(_ *exchange, p *rest.Proof) { p.Pubkey = []byte{1} })},
		{atProof, "no members", forged, proof(func(_ *exchange, p *rest.Proof) { p.Members = nil })},
		{atProof, "valid for others", notMember, proof(func(x *exchange, p *rest.Proof) { *p = *x.foreign })},
		{atProof, "known proof with false members", forged,
			proof(func(x *exchange, p *rest.Proof) { p.Proof = x.foreign.Proof })},
		{atProof, "many empty members", forged, func(x *exchange) {
			_, _ = fmt.Fprintf(x.w, `{"proof":{"members":[%s""]}}`, strings.Repeat(`"",`, 30_000))
		}},
	}
	for _, at := range []string{atInfo, atPow, atCertify, atSubmit, atProof} {
		for _, l := range faults {
			l.at = at
			if at == atCertify {
				l.reason = harmless // a proof of work replaces the certificate
			} else if at == atSubmit && (l.name == "503" || l.name == "429" || l.name == "reset") {
				l.reason = slow
			}
			all = append(all, l)
		}
	}
	return all
}

var faults = []lie{
	{"", "hang", slow, func(x *exchange) { x.hang() }},
	{"", "trickle", slow, func(x *exchange) {
		_, _ = x.w.Write([]byte("{"))
		x.w.(http.Flusher).Flush()
		x.hang()
	}},
	{"", "reset", "request failed", func(*exchange) { panic(http.ErrAbortHandler) }},
	{"", "endless body", invalid, func(x *exchange) {
		for chunk, err := make([]byte, 1<<16), error(nil); err == nil; {
			_, err = x.w.Write(chunk)
		}
	}},
	{"", "no JSON", invalid, func(x *exchange) { _, _ = x.w.Write([]byte("<html>\x00\xff")) }},
	{"", "redirect to the honest PoET", redirected,
		func(x *exchange) { http.Redirect(x.w, x.r, x.honestURL+x.r.URL.Path, http.StatusTemporaryRedirect) }},
	{"", "redirect loop", redirected,
		func(x *exchange) { http.Redirect(x.w, x.r, x.r.URL.Path, http.StatusTemporaryRedirect) }},
	{"", "403", "HTTP status 403", status(403)},
	{"", "429", "HTTP status 429", status(429)},
	{"", "503", "HTTP status 503", status(503)},
}

// hang reads the request first: only then does the server notice that the client has left.
func (x *exchange) hang() {
	_, _ = new(bytes.Buffer).ReadFrom(x.r.Body)
	<-x.r.Context().Done()
}

func status(code int) func(*exchange) {
	return func(x *exchange) {
		x.w.Header().Set("Retry-After", "999999999")
		http.Error(x.w, "no\x00\xff", code)
	}
}

// changed returns a reply that changes the true one.
func changed[T any](parse func([]byte) (T, error), body func(*T) []byte, f func(*exchange, *T)) func(*exchange) {
	return func(x *exchange) {
		out := httptest.NewRecorder()
		x.poet.ServeHTTP(out, x.r)
		value, err := parse(out.Body.Bytes())
		if out.Code != http.StatusOK || err != nil {
			x.w.WriteHeader(out.Code)
			return
		}
		f(x, &value)
		_, _ = x.w.Write(body(&value))
	}
}

func info(f func(*exchange, *rest.Info)) func(*exchange) {
	return changed(rest.ParseInfo, (*rest.Info).Body, f)
}

func registered(f func(*exchange, *rest.Registered)) func(*exchange) {
	return changed(rest.ParseRegistered, (*rest.Registered).Body, f)
}

func proof(f func(*exchange, *rest.Proof)) func(*exchange) {
	return changed(rest.ParseProof, (*rest.Proof).Body, f)
}

func pow(params poet.PowParams) func(*exchange) {
	return func(x *exchange) { _, _ = x.w.Write(rest.PowParamsBody(params)) }
}

func certifierAt(url string, keySize int) func(*exchange) {
	return info(func(_ *exchange, i *rest.Info) {
		i.Certifier = &rest.CertifierInfo{URL: url, Pubkey: make([]byte, keySize)}
	})
}

func certificate(f func(*poet.Certificate)) func(*exchange) {
	return func(x *exchange) { serveCertificate(x.w, x.r, f) }
}

// liar serves a lie.
type liar struct {
	lie
	url          string
	poet, honest *poetstest.Server
	honestURL    string
	// foreign is a long, valid proof of a round without local identities.
	foreign *rest.Proof
	told    atomic.Int32
}

// addLiars configures a PoET for each lie, before the site's only honest one.
func (p *site) addLiars(t testing.TB, lies []lie) (liars []*liar) {
	foreign := p.foreignProof(t)
	for _, lie := range lies {
		l := &liar{
			lie: lie, poet: poetstest.Start(t, p.clock, &p.network, 160),
			honest: p.poets[0], honestURL: p.poets[0].URL, foreign: foreign,
		}
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if !strings.HasPrefix(r.URL.Path, l.at) {
				l.poet.ServeHTTP(w, r)
				return
			}
			l.told.Add(1)
			l.reply(&exchange{l, w, r})
		}))
		t.Cleanup(server.Close)
		l.url = server.URL
		switch l.at {
		case atCertify:
			key := certifierKey.Public().(ed25519.PublicKey)
			l.poet.Rest.Info.Certifier = &rest.CertifierInfo{URL: l.url, Pubkey: key}
		case atSubmit: // so that its false rounds are requested from the honest PoET, too
			l.poet.Rest.Info.ServicePubkey = l.honest.Rest.Info.ServicePubkey
		}
		liars, p.others = append(liars, l), append(p.others, l.url)
	}
	return liars
}

func (p *site) foreignProof(t testing.TB) *rest.Proof {
	c := clocktest.At(p.network.Genesis.Time)
	server := poetstest.Start(t, c, &p.network, 2000)
	require.NoError(t, server.Register(poet.Registration{Challenge: poet.Node{1}}, poet.Credentials{}))
	c.Set(server.Rest.Schedule.RoundEnd(0))
	proof, _, err := server.Published(0)
	require.NoError(t, err)
	return proof
}
