package connlimit

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
)

// patience is how long a test waits. No timeout of small ends in that time, so honest clients are
// served only if they do not wait for attackers.
const patience = time.Minute

func small() Options {
	limits := Limits{Connections: 20, PerAddress: 20, Request: time.Hour}
	return Options{Limits: limits, FirstRequest: time.Hour, Incomplete: 1 << 20}
}

func listen(t *testing.T, limits Options) *Listener {
	t.Helper()
	m := NewMetrics("test", nil)
	l, err := ListenWith(t.Context(), "127.0.0.1:0", "public", limits, m)
	require.NoError(t, err)
	t.Cleanup(func() { _ = l.Close() })
	return l
}

func serveGRPC(t *testing.T, limits Options) *Listener {
	t.Helper()
	l := listen(t, limits)
	// A short timeout for requests must not end the handshake before them.
	s := grpc.NewServer(append(l.GRPC(), grpc.ConnectionTimeout(time.Hour))...)
	healthpb.RegisterHealthServer(s, health.NewServer())
	go func() { _ = s.Serve(l) }()
	t.Cleanup(s.Stop)
	return l
}

func client(t *testing.T, l *Listener) healthpb.HealthClient {
	t.Helper()
	conn, err := grpc.NewClient(l.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	return healthpb.NewHealthClient(conn)
}

// honest sends one request from a new client.
func honest(t *testing.T, l *Listener) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	_, err := client(t, l).Check(ctx, &healthpb.HealthCheckRequest{})
	require.NoError(t, err)
}

// dial connects from a local address.
func dial(t *testing.T, l *Listener, from string) net.Conn {
	t.Helper()
	d := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}
	c, err := d.DialContext(t.Context(), "tcp", l.Addr().String())
	require.NoError(t, err)
	t.Cleanup(func() { _ = c.Close() })
	return c
}

// attacker sends arbitrary HTTP/2 frames. It discards the frames of the server.
type attacker struct {
	*http2.Framer
	t      *testing.T
	w      *bufio.Writer
	closed chan struct{}
	stream uint32
}

func attack(t *testing.T, l *Listener) *attacker {
	t.Helper()
	c := dial(t, l, "127.0.0.1")
	a := &attacker{t: t, w: bufio.NewWriterSize(c, 64<<10), closed: make(chan struct{}), stream: 1}
	a.Framer = http2.NewFramer(a.w, nil)
	go func() {
		defer close(a.closed)
		_, _ = io.Copy(io.Discard, c)
	}()
	_, _ = a.w.WriteString(http2.ClientPreface)
	require.NoError(t, a.WriteSettings())
	require.NoError(t, a.w.Flush())
	return a
}

// open sends the headers of a call.
func (a *attacker) open(method string) uint32 {
	var block strings.Builder
	e := hpack.NewEncoder(&block)
	for _, f := range [][2]string{
		{":method", "POST"}, {":scheme", "http"}, {":path", "/grpc.health.v1.Health/" + method},
		{":authority", "x"}, {"content-type", "application/grpc"},
	} {
		require.NoError(a.t, e.WriteField(hpack.HeaderField{Name: f[0], Value: f[1]}))
	}
	id := a.stream
	a.stream += 2
	_ = a.WriteHeaders(http2.HeadersFrameParam{StreamID: id, BlockFragment: []byte(block.String()), EndHeaders: true})
	return id
}

func (a *attacker) isClosed() bool {
	select {
	case <-a.closed:
		return true
	default:
		return false
	}
}

func (a *attacker) mustClose() {
	a.t.Helper()
	select {
	case <-a.closed:
	case <-time.After(patience):
		a.t.Fatal("the connection stays open")
	}
}

func TestListener_EvictsSilentConnections(t *testing.T) {
	l := serveGRPC(t, small())
	for range 100 {
		dial(t, l, "127.0.0.1")
		attack(t, l) // connection preface without a request
	}
	honest(t, l)
	l.mu.Lock()
	defer l.mu.Unlock()
	require.LessOrEqual(t, len(l.served.all), 20)
	require.LessOrEqual(t, len(l.waiting.all), 40)
}

// The server does not accept clients with an incomplete first request.
// While the server was busy, many connections of one address arrived after the connection of a new client.
func TestListener_ANewClientIsNext(t *testing.T) {
	limits := small()
	limits.Connections, limits.PerAddress = 4*sampleSize, 4*sampleSize
	l := listen(t, limits)
	request := func(from string) {
		_, err := dial(t, l, from).Write([]byte("GET / HTTP/1.1\r\nHost: x\r\n\r\n"))
		require.NoError(t, err)
	}
	waiting := func(n int) {
		require.Eventually(t, func() bool {
			l.mu.Lock()
			defer l.mu.Unlock()
			return len(l.single)+len(l.complete) == n
		}, patience, time.Millisecond)
	}
	request("127.0.0.9")
	waiting(1)
	for range 2 * sampleSize {
		request("127.0.0.2")
	}
	waiting(2*sampleSize + 1)
	c, err := l.Accept()
	require.NoError(t, err)
	if c.RemoteAddr().(*net.TCPAddr).IP.String() == "127.0.0.2" { // the first one of its address
		c, err = l.Accept()
		require.NoError(t, err)
	}
	require.Equal(t, "127.0.0.9", c.RemoteAddr().(*net.TCPAddr).IP.String())
}

func TestListener_EvictsIncompleteCalls(t *testing.T) {
	l := serveGRPC(t, small())
	for range 100 {
		a := attack(t, l)
		id := a.open("Check")
		require.NoError(t, a.WriteData(id, false, []byte{0, 0, 0, 4, 0, 1, 2}))
		require.NoError(t, a.w.Flush())
	}
	honest(t, l)
	l.mu.Lock()
	defer l.mu.Unlock()
	require.LessOrEqual(t, len(l.served.all), 1)
	require.LessOrEqual(t, len(l.waiting.all), 40)
}

func TestListener_SilentConnectionsAreClosedInTime(t *testing.T) {
	limits := small()
	limits.FirstRequest = 50 * time.Millisecond
	l := serveGRPC(t, limits)
	raw := dial(t, l, "127.0.0.1")
	attack(t, l).mustClose()
	_, err := raw.Read(make([]byte, 1))
	require.Error(t, err)
}

// Active and trusted clients stay connected while others connect.
func TestListener_RetainsActiveConnections(t *testing.T) {
	l := serveGRPC(t, small())
	watch, err := client(t, l).Watch(t.Context(), &healthpb.HealthCheckRequest{})
	require.NoError(t, err)
	_, err = watch.Recv()
	require.NoError(t, err)
	l.mu.Lock()
	first := l.served.all[0]
	l.mu.Unlock()
	for range 50 { // idle connections
		honest(t, l)
		_, err := client(t, l).Check(t.Context(), &healthpb.HealthCheckRequest{})
		require.NoError(t, err)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	require.Len(t, l.served.all, 20)
	require.Contains(t, l.served.all, first)
}

func TestListener_LimitPerAddress(t *testing.T) {
	limits := small()
	limits.PerAddress = 5
	l := serveGRPC(t, limits)
	neighbour, err := grpc.NewClient("passthrough:///x", grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(context.Context, string) (net.Conn, error) { return dial(t, l, "127.0.0.2"), nil }))
	require.NoError(t, err)
	defer func() { _ = neighbour.Close() }()
	_, err = healthpb.NewHealthClient(neighbour).Check(t.Context(), &healthpb.HealthCheckRequest{})
	require.NoError(t, err)
	for range 50 {
		honest(t, l)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	require.Len(t, l.served.all, 6)
	require.Equal(t, 5, l.served.from[netip.MustParsePrefix("127.0.0.1/32")].connections)
	require.Equal(t, 1, l.served.from[netip.MustParsePrefix("127.0.0.2/32")].connections)
}

func TestListener_IncompleteCallsTimeOut(t *testing.T) {
	limits := small()
	limits.Request = 100 * time.Millisecond
	l := serveGRPC(t, limits)
	c := dial(t, l, "127.0.0.1")
	_, err := io.WriteString(c, http2.ClientPreface)
	require.NoError(t, err)
	f := http2.NewFramer(c, c)
	require.NoError(t, f.WriteSettings())
	a := &attacker{Framer: f, t: t, stream: 1}
	id := a.open("Check")
	require.NoError(t, f.WriteData(id, true, make([]byte, 5)))
	pending := map[uint32]bool{id: true}
	for _, method := range []string{"Check", "Watch"} {
		id = a.open(method)
		require.NoError(t, f.WriteData(id, false, []byte{0, 0, 0, 4, 0, 1, 2}))
		pending[id] = true
	}
	require.NoError(t, c.SetReadDeadline(time.Now().Add(patience)))
	for len(pending) > 0 {
		frame, err := f.ReadFrame()
		require.NoError(t, err)
		if h, ok := frame.(*http2.HeadersFrame); ok && h.StreamEnded() {
			delete(pending, h.StreamID)
		}
	}
}

// The memory for long messages without their last byte is limited.
func TestListener_LimitsIncompleteMessages(t *testing.T) {
	l := serveGRPC(t, small())
	var all []*attacker
	for range 10 {
		a := attack(t, l)
		all = append(all, a)
		for range 4 { // within the windows of streams
			id := a.open("Check")
			for i := range 60 {
				piece := make([]byte, 1000)
				if i == 0 {
					copy(piece, []byte{0, 0, 0x30, 0, 0})
				}
				_ = a.WriteData(id, false, piece)
			}
		}
		_ = a.w.Flush()
	}
	require.Eventually(t, func() bool {
		closed := 0
		for _, a := range all {
			if a.isClosed() {
				closed++
			}
		}
		return closed >= 5 && l.incomplete.Load() <= l.limits.Incomplete
	}, patience, time.Millisecond)
	honest(t, l)
}

// The number of calls without a request is limited. Clients with only one such call are not
// affected.
func TestListener_LimitsCallsWithoutRequests(t *testing.T) {
	limits := small()
	limits.Incomplete = 20 * openCost
	l := serveGRPC(t, limits)
	begin := func(calls int) *attacker {
		a := attack(t, l)
		require.NoError(t, a.WriteData(a.open("Check"), true, make([]byte, 5)))
		for range calls {
			a.open("Watch")
		}
		require.NoError(t, a.w.Flush())
		return a
	}
	one := begin(1)
	var all []*attacker
	for range 10 {
		all = append(all, begin(15))
	}
	require.Eventually(t, func() bool {
		open := 0
		for _, a := range all {
			if !a.isClosed() {
				open++
			}
		}
		return open == 1 && l.incomplete.Load() == 14*openCost
	}, patience, time.Millisecond)
	require.False(t, one.isClosed())
	honest(t, l)
}

func TestListener_ClosesFloods(t *testing.T) {
	for name, send := range map[string]func(a *attacker) error{
		"settings":      func(a *attacker) error { return a.WriteSettings() },
		"ping":          func(a *attacker) error { return a.WritePing(false, [8]byte{}) },
		"window update": func(a *attacker) error { return a.WriteWindowUpdate(0, 1) },
		"priority":      func(a *attacker) error { return a.WritePriority(1, http2.PriorityParam{Weight: 1}) },
		"unknown":       func(a *attacker) error { return a.WriteRawFrame(0xbe, 0, 0, nil) },
		"continuation":  func(a *attacker) error { return a.WriteContinuation(1, false, nil) },
		"empty data":    func(a *attacker) error { return a.WriteData(1, false, nil) },
		"rapid reset":   func(a *attacker) error { return a.WriteRSTStream(a.open("Check"), http2.ErrCodeCancel) },
		"half-sent":     func(a *attacker) error { a.open("Check"); return nil },
	} {
		t.Run(name, func(t *testing.T) {
			l := serveGRPC(t, small())
			a := attack(t, l)
			if name == "continuation" {
				_ = a.WriteHeaders(http2.HeadersFrameParam{StreamID: 1, EndHeaders: false})
			}
			sent := 0
			for ; !a.isClosed() && sent < 2_000_000; sent++ {
				if send(a) != nil {
					break
				}
			}
			a.mustClose()
			l.mu.Lock()
			require.Empty(t, l.served.all)
			l.mu.Unlock()
			honest(t, l)
		})
	}
}

// Clients that flood and reconnect are delayed together; other clients of the address are not.
func TestListener_DelaysFloodingAddress(t *testing.T) {
	l := serveGRPC(t, small())
	// The address regains next to nothing, so the number of frames decides and not their speed, and a
	// client that is delayed at all is never served.
	l.floods.mu.Lock()
	l.floods.perSecond = 0.001
	l.floods.mu.Unlock()
	t.Cleanup(func() { // the server cannot stop while it waits for a handshake
		_ = l.Close()
		l.mu.Lock()
		served := slices.Clone(l.served.all)
		l.mu.Unlock()
		for _, c := range served {
			_ = c.Close()
		}
	})
	for range 8 {
		a := attack(t, l)
		go func() {
			for !a.isClosed() {
				if a.WriteRSTStream(a.open("Check"), http2.ErrCodeCancel) != nil {
					return
				}
			}
		}()
	}
	require.Eventually(t, func() bool { return l.floods.charge(&net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}, 0) > 0 },
		patience, time.Millisecond)
	for range 5 {
		honest(t, l)
	}
}

func serveHTTP(t *testing.T, limits Options) *Listener {
	t.Helper()
	l := listen(t, limits)
	s := l.HTTP(&http.Server{ReadHeaderTimeout: time.Hour, MaxHeaderBytes: 2 << 20,
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, err := io.ReadAll(r.Body)
			if err != nil {
				return
			}
			_, _ = fmt.Fprint(w, len(body))
		})})
	go func() { _ = s.Serve(l) }()
	t.Cleanup(func() { _ = s.Close() })
	return l
}

func honestHTTP(t *testing.T, l *Listener) {
	t.Helper()
	c := http.Client{Timeout: patience, Transport: &http.Transport{}}
	defer c.CloseIdleConnections()
	for range 3 {
		r, err := c.Post("http://"+l.Addr().String(), "text/plain", strings.NewReader("hello"))
		require.NoError(t, err)
		body, err := io.ReadAll(r.Body)
		require.NoError(t, err)
		_ = r.Body.Close()
		require.Equal(t, "5", string(body))
	}
}

func TestListener_EvictsIncompleteHTTP(t *testing.T) {
	for name, text := range map[string]string{
		"headers": "POST / HTTP/1.1\r\nHost: x\r\nX-A: ",
		"body":    "POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 1000000\r\n\r\n{",
	} {
		t.Run(name, func(t *testing.T) {
			l := serveHTTP(t, small())
			for range 100 {
				_, err := io.WriteString(dial(t, l, "127.0.0.1"), text)
				require.NoError(t, err)
			}
			honestHTTP(t, l)
		})
	}
}

func TestListener_LimitsIncompleteBodies(t *testing.T) {
	l := serveHTTP(t, small())
	for range 10 {
		_, err := io.WriteString(dial(t, l, "127.0.0.1"),
			"POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 1000000\r\n\r\n"+strings.Repeat("x", 300_000))
		_ = err // it may be closed already
	}
	require.Eventually(t, func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		return len(l.served.all) <= 4 && l.incomplete.Load() <= l.limits.Incomplete
	}, patience, time.Millisecond)
	honestHTTP(t, l)
	require.Eventually(t, func() bool { return l.incomplete.Load() <= l.limits.Incomplete }, patience,
		time.Millisecond)
}

func TestRates(t *testing.T) {
	r := NewRates(1, 3)
	one, neighbour := &net.TCPAddr{IP: net.ParseIP("2001:db8::1"), Port: 1}, &net.TCPAddr{
		IP: net.ParseIP("2001:db8::2"), Port: 2,
	}
	other := &net.TCPAddr{IP: net.IPv4(192, 0, 2, 1)}
	for range 3 {
		require.True(t, r.Allow(one))
	}
	require.False(t, r.Allow(neighbour), "a /64 is one address")
	require.True(t, r.Allow(other))
	for i := range maxRates + 10 {
		r.Allow(&net.TCPAddr{IP: net.IPv4(10, byte(i>>16), byte(i>>8), byte(i))})
	}
	require.LessOrEqual(t, r.buckets.Len(), maxRates)
	require.True(t, NewRates(0, 0).Allow(one))
}

// The first bytes of gRPC clients.
func TestHasRequest(t *testing.T) {
	for name, c := range map[string]struct {
		after       func(a *attacker)
		serverFirst bool
		want        bool
	}{
		"nothing": {after: func(*attacker) {}},
		"half a message": {after: func(a *attacker) {
			_ = a.WriteData(a.open("Check"), false, []byte{0, 0, 0, 0, 2, 1})
		}},
		"half a prefix":      {after: func(a *attacker) { _ = a.WriteData(a.open("Check"), false, []byte{0, 0}) }},
		"headers":            {after: func(a *attacker) { a.open("Check") }},
		"headers are enough": {after: func(a *attacker) { a.open("Check") }, serverFirst: true, want: true},
		"a message": {after: func(a *attacker) {
			_ = a.WriteData(a.open("Check"), true, make([]byte, 5))
		}, want: true},
		"one of several": {after: func(a *attacker) {
			_ = a.WriteData(a.open("Check"), false, []byte{0, 0, 0, 0, 1, 1})
		}, want: true},
		"a message in pieces": {after: func(a *attacker) {
			id := a.open("Check")
			_ = a.WriteData(id, false, make([]byte, 2))
			_ = a.WriteData(id, false, make([]byte, 3))
		}, want: true},
		"a ping": {after: func(a *attacker) { _ = a.WritePing(false, [8]byte{}) }, want: true},
	} {
		t.Run(name, func(t *testing.T) {
			b := bytes.NewBufferString(http2.ClientPreface)
			a := &attacker{Framer: http2.NewFramer(b, nil), t: t, stream: 1}
			require.NoError(t, a.WriteSettings())
			require.NoError(t, a.WriteWindowUpdate(0, 1))
			require.False(t, hasRequest(b.Bytes(), c.serverFirst))
			c.after(a)
			require.Equal(t, c.want, hasRequest(b.Bytes(), c.serverFirst))
			for i := 1; i < b.Len(); i++ { // incomplete requests
				require.False(t, hasRequest(b.Bytes()[:i], false) && !c.want)
			}
		})
	}
}

// Fast clients with thousands of calls, some of them cancelled, stay below the limits.
func TestListener_FastClients(t *testing.T) {
	l := serveGRPC(t, small())
	c := client(t, l)
	_, err := c.Check(t.Context(), &healthpb.HealthCheckRequest{})
	require.NoError(t, err)
	l.mu.Lock()
	first := l.served.all[0]
	l.mu.Unlock()
	done := make(chan error, 50)
	for range cap(done) {
		go func() {
			for range 200 {
				if _, err := c.Check(t.Context(), &healthpb.HealthCheckRequest{}); err != nil {
					done <- err
					return
				}
			}
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			for range 10 {
				w, err := c.Watch(ctx, &healthpb.HealthCheckRequest{})
				if err == nil {
					_, err = w.Recv()
				}
				if err != nil {
					done <- err
					return
				}
			}
			done <- nil
		}()
	}
	for range cap(done) {
		require.NoError(t, <-done)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	require.Equal(t, []*conn{first}, l.served.all, "the connection was replaced")
}

// HTTP clients open spare connections and use them much later. A spare connection that the kernel had still deferred
// when the client probed it accepted no request any more, which cost an identity its registration with the PoET.
func TestListener_ServesConnectionThatWasIdleFromTheStart(t *testing.T) {
	t.Parallel()
	const keepalive = 2 * time.Second
	l := listen(t, small())
	server := l.HTTP(&http.Server{Handler: http.NotFoundHandler(), ReadHeaderTimeout: time.Minute})
	go func() { _ = server.Serve(l) }()
	t.Cleanup(func() { _ = server.Close() })
	d := net.Dialer{KeepAliveConfig: net.KeepAliveConfig{Enable: true, Idle: keepalive}}
	c, err := d.DialContext(t.Context(), "tcp", l.Addr().String())
	require.NoError(t, err)
	defer c.Close()

	<-time.After(keepalive + keepalive/4)
	require.NoError(t, c.SetDeadline(time.Now().Add(10*time.Second)))
	_, err = io.WriteString(c, "GET / HTTP/1.1\r\nHost: x\r\n\r\n")
	require.NoError(t, err)
	response, err := http.ReadResponse(bufio.NewReader(c), nil)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
}
