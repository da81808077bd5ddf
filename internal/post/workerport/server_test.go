package workerport

import (
	"bufio"
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/post/enrollment"
)

const (
	day     = 24 * time.Hour
	storage = contract.StorageRole
)

func newSeed() []byte { return []byte(rand.Text() + rand.Text())[:ed25519.SeedSize] }

func named(server string) enrollment.Worker { return enrollment.Worker{Server: server, Role: storage} }

// worker is a client with its data directory.
type worker struct {
	*Client
	dir string
}

var quiet = slog.New(slog.DiscardHandler)

// node is a running Server. Its subject "name" returns the caller's name, and "hang" waits until the caller leaves.
type node struct {
	*Server
	t *testing.T
	// ahead is the time.Duration by which its clock is ahead.
	ahead   atomic.Int64
	hanging chan struct{}
	failing atomic.Bool
	// refused has the class of the last refusal of each worker.
	refused sync.Map
}

func newNode(t *testing.T) *node { return newReplica(t, newSeed()) }

func newReplica(t *testing.T, caSeed []byte) *node {
	n := &node{t: t, hanging: make(chan struct{}, 16)}
	now := func() time.Time { return time.Now().Add(time.Duration(n.ahead.Load())) }
	registry, err := enrollment.Open(t.TempDir(), caSeed, now)
	require.NoError(t, err)
	handlers := map[string]Handler{
		"name": func(_ context.Context, worker string, _ []byte) ([]byte, error) { return []byte(worker), nil },
		"hang": func(ctx context.Context, _ string, _ []byte) ([]byte, error) {
			n.hanging <- struct{}{}
			<-ctx.Done()
			return nil, ctx.Err()
		},
		"large": func(context.Context, string, []byte) ([]byte, error) { return make([]byte, maxMessage+1), nil },
	}
	n.Server, err = Listen(t.Context(), Config{
		Address: "127.0.0.1:0", Registry: registry, Settings: []byte("settings"), Log: quiet,
		Handlers: map[string]map[string]Handler{storage: handlers}, Ready: n.ready,
		Refused: func(worker string, reason error) { n.refused.Store(worker, errclass.Of(reason)) },
		Sync:    func(context.Context) error { return nil },
	})
	require.NoError(t, err)
	var running actor.Group
	running.Go(func() error { return n.Run(t.Context()) })
	t.Cleanup(func() { require.NoError(t, running.Wait()) })
	return n
}

func (n *node) ready() error {
	if n.failing.Load() {
		return errors.New("injected")
	}
	return nil
}

func (n *node) invite(name string) enrollment.Token {
	token, _, err := n.cfg.Registry.Invite(named(name))
	require.NoError(n.t, err)
	return token
}

func (n *node) joinWith(token enrollment.Token) worker {
	dir := n.t.TempDir()
	_, err := Join(n.t.Context(), n.Addr().String(), token, storage, dir)
	require.NoError(n.t, err)
	return n.client(dir)
}

func (n *node) worker(name string) worker { return n.joinWith(n.invite(name)) }

func (n *node) client(dir string) worker {
	c := worker{NewClient(n.Addr().String(), dir), dir}
	n.t.Cleanup(c.Close)
	return c
}

func (n *node) requireName(expected string, c worker) {
	n.t.Helper()
	name, err := c.Request(n.t.Context(), "name", nil)
	require.NoError(n.t, err)
	require.Equal(n.t, expected, string(name))
}

// inBackground returns the channel that gets the result of a call.
func inBackground(call func() error) <-chan error {
	result := make(chan error, 1)
	go func() { result <- call() }()
	return result
}

// follow returns when the client is connected. The channel gets the end of that connection.
func (n *node) follow(c worker) <-chan error {
	connected := make(chan struct{})
	ended := inBackground(func() error {
		return c.Follow(n.t.Context(), func() { close(connected) }, func(string, []byte) {})
	})
	select {
	case <-connected:
	case err := <-ended:
		require.NoError(n.t, err)
	}
	return ended
}

// hang returns when a request is being handled. The channel gets its end.
func (n *node) hang(ctx context.Context, c worker, size int) <-chan error {
	ended := inBackground(func() error {
		_, err := c.Request(ctx, "hang", make([]byte, size))
		return err
	})
	<-n.hanging
	return ended
}

func TestJoin_WorksOnceAndOnlyAtItsNode(t *testing.T) {
	n, other := newNode(t), newNode(t)
	token := n.invite("rack1")
	_, err := Join(t.Context(), other.Addr().String(), token, storage, t.TempDir())
	require.ErrorContains(t, err, ErrOtherNode.Error())

	c := n.joinWith(token)
	n.requireName("rack1", c)
	settings, err := c.Settings(t.Context())
	require.NoError(t, err)
	require.Equal(t, "settings", string(settings))
	_, err = other.client(c.dir).Settings(t.Context())
	require.ErrorContains(t, err, ErrOtherNode.Error())
	_, err = Join(t.Context(), n.Addr().String(), token, storage, t.TempDir())
	require.ErrorIs(t, err, bus.Forbidden)
}

func TestServer_RefusesUnknownClients(t *testing.T) {
	n := newNode(t)
	token := n.invite("rack1")
	n.joinWith(token)
	selfSigned, err := enrollment.JoiningKey(t.TempDir())
	require.NoError(t, err)
	namesake := credentialsIn(t, newNode(t).worker("rack1").dir).Certificate
	for _, certificate := range []tls.Certificate{selfSigned, namesake, {}} {
		config := clientTLS(certificate, token.CAName())
		c := connect(n.Addr().String(), func() (*tls.Config, error) { return config, nil })
		expected := bus.Forbidden
		if certificate.PrivateKey == nil {
			expected = bus.Unavailable // the handshake fails
		}
		for path, method := range map[string]string{
			pathJoin: http.MethodPost, pathRenew: http.MethodPost, pathRequests + "name": http.MethodPost,
			pathSettings: http.MethodGet, pathNotifications: http.MethodGet, pathTrust: http.MethodGet,
		} {
			_, err := c.exchange(t.Context(), method, path, nil)
			require.ErrorIs(t, err, expected, path)
		}
		c.Close()
	}
}

func TestDisconnect_CutsARevokedWorkerAtOnce(t *testing.T) {
	n := newNode(t)
	revoked, kept := n.worker("rack1"), n.worker("rack2")
	following, waiting := n.follow(revoked), n.hang(t.Context(), revoked, 0)
	keptFollowing := n.follow(kept)
	require.NoError(t, n.cfg.Registry.Revoke("rack1"))
	_, err := revoked.Request(t.Context(), "name", nil)
	require.ErrorIs(t, err, bus.Forbidden, "an open connection is no permission")

	n.DisconnectUnlisted()
	require.ErrorIs(t, <-following, bus.Unavailable)
	require.ErrorIs(t, <-waiting, bus.Unavailable)
	_, err = revoked.Settings(t.Context())
	require.ErrorContains(t, err, "revoked")
	n.requireName("rack2", kept)
	require.Empty(t, keptFollowing)
}

func TestJoin_CutsTheMachineThatHadTheName(t *testing.T) {
	n := newNode(t)
	old := n.worker("rack1")
	following := n.follow(old)
	n.requireName("rack1", n.worker("rack1"))
	require.Error(t, <-following)
	_, err := old.Request(t.Context(), "name", nil)
	require.ErrorIs(t, err, bus.Forbidden)
}

func TestJoin_DoesNotResetTheLimits(t *testing.T) {
	n := newNode(t)
	token := n.invite("rack1")
	c := n.joinWith(token)
	n.requireName("rack1", c)
	sessionNow := func() *session {
		n.mu.Lock()
		defer n.mu.Unlock()
		return n.sessions[named("rack1")]
	}
	before := sessionNow()
	_, err := n.client(c.dir).exchange(t.Context(), http.MethodPost, pathJoin+storage, []byte(token.String()))
	require.NoError(t, err)
	require.Same(t, before, sessionNow())
}

func TestClient_RenewsAndOutlivesItsFirstCertificate(t *testing.T) {
	n := newNode(t)
	n.ahead.Store(int64(-60 * day))
	c := n.worker("rack1")
	n.ahead.Store(0)
	n.follow(c) // it keeps the connection open that has the first certificate
	old := credentialsIn(t, c.dir)
	require.NoError(t, n.member(c.dir, "").Refresh(t.Context(), quiet))
	require.Equal(t, old.PrivateKey, credentialsIn(t, c.dir).PrivateKey, "a backup of the node stays valid")
	require.False(t, credentialsIn(t, c.dir).NeedsRenewal(time.Now()))

	n.ahead.Store(int64(330 * day))
	require.Eventually(t, func() bool {
		_, err := c.Request(t.Context(), "name", nil)
		return err == nil
	}, 20*time.Second, 10*time.Millisecond)
}

func TestServer_LimitsEachWorkerAlone(t *testing.T) {
	n := newNode(t)
	greedy, other := n.worker("greedy"), n.worker("other")
	_, err := greedy.Request(t.Context(), "secrets", nil)
	require.ErrorIs(t, err, bus.Forbidden)
	_, err = greedy.Request(t.Context(), "name", make([]byte, maxMessage+1))
	require.ErrorIs(t, err, bus.TooLarge)
	_, err = greedy.Request(t.Context(), "large", nil)
	require.ErrorIs(t, err, bus.TooLarge, "a part of a reply is no reply")

	for range turnsPerSubject {
		n.hang(t.Context(), greedy, openRequestBytes/turnsPerSubject)
	}
	_, err = greedy.Request(t.Context(), "name", []byte{1})
	require.ErrorIs(t, err, bus.Busy)
	brief, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	_, err = greedy.Request(brief, "hang", nil)
	require.Error(t, err)
	require.Empty(t, n.hanging, "the request had no turn")
	n.hang(t.Context(), other, 1)
}

// Each further 250 open requests made the client dial again, and the server closed an older connection for that. With
// 3,826 results to deliver, a worker never reached its node again.
func TestClient_KeepsItsConnectionWithManyRequests(t *testing.T) {
	n := newNode(t)
	busy := n.worker("busy")
	following := n.follow(busy)
	brief, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	var requests actor.Group
	for range 2000 {
		requests.Spawn(func() { _, _ = busy.Request(brief, "hang", nil) })
	}
	<-n.hanging
	n.requireName("busy", busy)
	requests.Join()
	require.EqualValues(t, 1, busy.dials.Load())
	require.Empty(t, following)
}

func TestServer_LimitsTheRateOfEachWorker(t *testing.T) {
	n := newNode(t)
	greedy, other := n.worker("greedy"), n.worker("other")
	n.requireName("greedy", greedy)
	n.mu.Lock()
	for range 100 { // these take many minutes to earn
		n.sessions[named("greedy")].rate.ReserveN(time.Now(), requestBurst)
	}
	n.mu.Unlock()
	brief, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	_, err := greedy.Request(brief, "name", nil)
	require.Error(t, err)
	n.requireName("other", other)
}

func TestServer_LimitsTheBandwidthOfEachWorker(t *testing.T) {
	n := newNode(t)
	greedy, other := n.worker("greedy"), n.worker("other")
	n.requireName("greedy", greedy)
	n.mu.Lock()
	for range 100 {
		n.sessions[named("greedy")].bandwidth.ReserveN(time.Now(), maxMessage)
	}
	n.mu.Unlock()
	_, err := greedy.Request(t.Context(), "name", []byte{1})
	require.ErrorIs(t, err, bus.Busy)
	n.requireName("other", other)
}

func TestServer_OldestConnectionAndStreamGiveWay(t *testing.T) {
	n := newNode(t)
	c := n.worker("rack1")
	oldest := n.follow(c)
	for range followersPerWorker - 1 {
		n.follow(c)
	}
	newest := n.follow(c)
	require.Error(t, <-oldest)
	require.Empty(t, newest)
	for range connectionsPerWorker {
		n.requireName("rack1", n.client(c.dir))
	}
	require.Error(t, <-newest)
}

func TestNotify_DoesNotWaitForAWorker(t *testing.T) {
	worker := newSession(named("rack1"))
	queue, leave := worker.follow()
	defer leave()
	for range 2 * queuedNotifications {
		worker.notify(nil)
	}
	require.Len(t, queue, queuedNotifications)
}

func TestClient_CarriesTheBus(t *testing.T) {
	n := newNode(t)
	endpoint, topic := contract.ReportWorker(), contract.DiskRequested()
	var senders sync.Map
	n.cfg.Handlers[storage][endpoint.Subject()] = func(_ context.Context, worker string, _ []byte) ([]byte, error) {
		if _, repeated := senders.LoadOrStore(worker, true); repeated {
			return nil, bus.Errorf(bus.Conflict, "again, %s", worker)
		}
		return endpoint.Reply.Encode(new(contract.ReportReply))
	}
	conn, err := bus.Connect(bus.Config{Service: contract.PostWorkerService, Proxy: n.worker("rack1")}, bus.Deps{})
	require.NoError(t, err)
	defer conn.Close()

	claim := contract.ReportRequest{Worker: contract.Worker{Label: "rack2", Secret: "secret"}}
	_, err = bus.Request(t.Context(), conn, endpoint, claim)
	require.NoError(t, err)
	_, err = bus.Request(t.Context(), conn, endpoint, claim)
	require.ErrorIs(t, err, bus.Conflict)
	require.ErrorContains(t, err, "again, rack1", "the certificate has the name")

	var notified atomic.Bool
	_, err = bus.Subscribe(t.Context(), conn, topic, bus.Queue{Length: 1}, func(context.Context, contract.None) {
		notified.Store(true)
	})
	require.NoError(t, err)
	out, err := topic.Outgoing(contract.None{})
	require.NoError(t, err)
	require.Eventually(t, func() bool {
		n.Notify(out.Subject, out.Body)
		return notified.Load()
	}, 20*time.Second, 10*time.Millisecond)
}

func FuzzReadNotification(f *testing.F) {
	f.Add(appendNotification(nil, "work.disks", []byte("body")))
	f.Add([]byte{0xff, 0xff, 0xff, 0xff, 0x7f})
	f.Fuzz(func(t *testing.T, encoded []byte) {
		subject, body, err := readNotification(bufio.NewReader(bytes.NewReader(encoded)))
		if err != nil {
			return
		}
		require.LessOrEqual(t, max(len(subject), len(body)), maxNotification)
		again := appendNotification(nil, subject, body)
		sameSubject, sameBody, err := readNotification(bufio.NewReader(bytes.NewReader(again)))
		require.NoError(t, err)
		require.Equal(t, []any{subject, body}, []any{sameSubject, sameBody})
	})
}

func TestRefused_NamesOnlyWorkersThatHaveJoined(t *testing.T) {
	seed := newSeed()
	n := newReplica(t, seed)
	workers := map[string]worker{
		"expired": n.worker("expired"),
		"revoked": n.worker("revoked"),
		"unknown": n.client(newReplica(t, seed).worker("unknown").dir),
	}
	require.NoError(t, n.cfg.Registry.Revoke("revoked"))
	n.ahead.Store(int64(400 * day))
	for name, c := range workers {
		_, err := c.Settings(t.Context())
		require.ErrorIs(t, err, bus.Forbidden)
		class, _ := n.refused.Load(name)
		require.Equal(t, name == "expired", class == errclass.WorkerCertificate, name)
	}
}
