package faults

import (
	"bytes"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"regexp"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
)

// poetProxy stands between a node and its PoET, so that the node meets the faults of another operator's PoET.
type poetProxy struct {
	t       *testing.T
	address string
	forward *httputil.ReverseProxy
	// faulty replaces forward.
	faulty atomic.Pointer[http.HandlerFunc]
	server *http.Server
}

func newPoetProxy(t *testing.T, poet string) *poetProxy {
	p := &poetProxy{t: t, address: porttest.Reserve(t)}
	p.forward = httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: poet})
	p.forward.ErrorHandler = func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) }
	p.listen()
	return p
}

func (p *poetProxy) url() string { return "http://" + p.address }

func (p *poetProxy) listen() {
	listener, err := net.Listen("tcp", p.address)
	require.NoError(p.t, err)
	server := &http.Server{Handler: p}
	p.server = server
	var serving actor.Group
	serving.Spawn(func() { _ = server.Serve(listener) })
	p.t.Cleanup(func() {
		_ = server.Close()
		serving.Join()
	})
}

func (p *poetProxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if faulty := p.faulty.Load(); faulty != nil {
		(*faulty)(w, r)
		return
	}
	p.forward.ServeHTTP(w, r)
}

func (p *poetProxy) replyWith(faulty http.HandlerFunc) (repair func()) {
	p.faulty.Store(&faulty)
	return func() { p.faulty.Store(nil) }
}

func killPoet(s *site) (repair func()) {
	require.NoError(s, s.poet.server.Close())
	return s.poet.listen
}

func failPoetsGateway(s *site) (repair func()) {
	return s.poet.replyWith(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) })
}

func garblePoet(s *site) (repair func()) {
	loginPage := func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "<h1>Log in</h1>") }
	return s.poet.replyWith(loginPage)
}

func shiftPoetsPhase(s *site) (repair func()) {
	phaseShift := regexp.MustCompile(`("phaseShift": ?)"50s"`)
	shifted := *s.poet.forward
	shifted.ModifyResponse = func(r *http.Response) error {
		body, err := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(phaseShift.ReplaceAll(body, []byte(`$1"40s"`))))
		return err
	}
	stopShifting := s.poet.replyWith(shifted.ServeHTTP)
	s.restart() // the node remembers what a PoET has stated
	return func() {
		stopShifting()
		s.restart()
	}
}

// forgetPoetListener leaves the PoET among the servers, as the file of a network does.
func forgetPoetListener(s *site) (repair func()) {
	public := newPoetProxy(s.T, s.poetListener).url()
	return s.restart("--poet-listener", "", "--poet-servers", poetServers(public))
}
