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
	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/internal/post/workqueue"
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

// echoQueue describes the caller in the reply to a report, and sends one notice.
type echoQueue struct{ workqueue.Queue }

func (echoQueue) Report(_ context.Context, w contract.Worker, r contract.ReportRequest) (contract.ReportReply, error) {
	if r.Stopped {
		return contract.ReportReply{}, bus.Errorf(bus.Conflict, "injected")
	}
	return contract.ReportReply{Guarded: []string{w.Name, w.Role, w.Key, w.Secret}}, nil
}

func (echoQueue) Follow(ctx context.Context, _ contract.Worker, receive func(contract.WorkerNotice)) error {
	receive(contract.WorkerNotice{})
	<-ctx.Done()
	return ctx.Err()
}

func joinRequest(token enrollment.Token) request {
	return request{method: http.MethodPost, path: pathJoin + storage, body: []byte(token.String())}
}

// node is a running Server. Its method "name" returns the caller's name, and "hang" waits until the test ends.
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
	n.Server, err = Listen(t.Context(), Config{
		Address: "127.0.0.1:0", Registry: registry, Settings: []byte("settings"), Log: quiet,
		Queue: echoQueue{Queue: workqueue.NewLocal()}, Ready: n.ready,
		Refused: func(worker string, reason error) { n.refused.Store(worker, errclass.Of(reason)) },
		Sync:    func(context.Context) error { return nil },
	})
	require.NoError(t, err)
	n.handlers["name"] = func(_ context.Context, w contract.Worker, _ []byte) ([]byte, error) {
		return []byte(w.Name), nil
	}
	n.handlers["hang"] = func(context.Context, contract.Worker, []byte) ([]byte, error) {
		n.hanging <- struct{}{}
		<-t.Context().Done()
		return nil, nil
	}
	n.handlers["large"] = func(context.Context, contract.Worker, []byte) ([]byte, error) {
		return make([]byte, maxMessage+1), nil
	}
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
	name, err := c.callEncoded(n.t.Context(), "name", "", nil)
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
		return c.Follow(n.t.Context(), contract.Worker{}, func(contract.WorkerNotice) { close(connected) })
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
		_, err := c.callEncoded(ctx, "hang", "", make([]byte, size))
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
			pathJoin: http.MethodPost, pathRenew: http.MethodPost, pathCalls + "name": http.MethodPost,
			pathSettings: http.MethodGet, pathNotices: http.MethodGet, pathTrust: http.MethodGet,
		} {
			_, err := c.exchange(t.Context(), request{method: method, path: path})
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
	_, err := revoked.callEncoded(t.Context(), "name", "", nil)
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
	_, err := old.callEncoded(t.Context(), "name", "", nil)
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
	_, err := n.client(c.dir).exchange(t.Context(), joinRequest(token))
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
		_, err := c.callEncoded(t.Context(), "name", "", nil)
		return err == nil
	}, 20*time.Second, 10*time.Millisecond)
}

func TestServer_LimitsEachWorkerAlone(t *testing.T) {
	n := newNode(t)
	greedy, other := n.worker("greedy"), n.worker("other")
	_, err := greedy.callEncoded(t.Context(), "secrets", "", nil)
	require.ErrorIs(t, err, bus.BadRequest)
	_, err = greedy.callEncoded(t.Context(), "name", "", make([]byte, maxMessage+1))
	require.ErrorIs(t, err, bus.TooLarge)
	_, err = greedy.callEncoded(t.Context(), "large", "", nil)
	require.ErrorIs(t, err, bus.TooLarge, "a part of a reply is no reply")

	for range turnsPerMethod {
		n.hang(t.Context(), greedy, openRequestBytes/turnsPerMethod)
	}
	_, err = greedy.callEncoded(t.Context(), "name", "", []byte{1})
	require.ErrorIs(t, err, bus.Busy)
	brief, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	_, err = greedy.callEncoded(brief, "hang", "", nil)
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
		requests.Spawn(func() { _, _ = busy.callEncoded(brief, "hang", "", nil) })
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
	_, err := greedy.callEncoded(brief, "name", "", nil)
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
	_, err := greedy.callEncoded(t.Context(), "name", "", []byte{1})
	require.ErrorIs(t, err, bus.Busy)
	n.requireName("other", other)
}

func TestServer_OldestConnectionAndStreamGiveWay(t *testing.T) {
	n := newNode(t)
	c := n.worker("rack1")
	oldest := n.follow(c)
	for range streamsPerWorker - 1 {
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

func TestClient_CallsAsTheWorkerOfItsCertificate(t *testing.T) {
	c := newNode(t).worker("rack1")
	claimed := contract.Worker{Name: "rack2", Role: contract.OwnRole, Key: "stolen", Secret: "secret"}
	reply, err := c.Report(t.Context(), claimed, contract.ReportRequest{})
	require.NoError(t, err)
	key := mtls.Fingerprint(credentialsIn(t, c.dir).Leaf)
	require.Equal(t, []string{"rack1", storage, key, "secret"}, reply.Guarded)
	_, err = c.Report(t.Context(), claimed, contract.ReportRequest{Stopped: true})
	require.ErrorIs(t, err, bus.Conflict)
}

func TestClient_CarriesTheLargestAnnouncement(t *testing.T) {
	n := newNode(t)
	n.handlers["Announce"] = handle(
		func(_ context.Context, _ contract.Worker, r contract.AnnounceRequest) (contract.AnnounceReply, error) {
			return contract.AnnounceReply{Elsewhere: r.Pending}, nil
		})
	var request contract.AnnounceRequest
	for i := range 1 << 16 {
		request.Pending = append(request.Pending, [32]byte{byte(i), byte(i >> 8)})
	}
	reply, err := n.worker("rack1").Announce(t.Context(), contract.Worker{}, request)
	require.NoError(t, err)
	require.Equal(t, request.Pending, reply.Elsewhere)
}

func FuzzReadNotice(f *testing.F) {
	var valid bytes.Buffer
	require.NoError(f, writeNotice(&valid, &contract.WorkerNotice{Work: contract.TaskKinds(), DiskRequested: true}))
	f.Add(valid.Bytes())
	f.Add([]byte{0xff, 0xff, 0xff, 0xff, 0x7f})
	f.Fuzz(func(t *testing.T, encoded []byte) {
		notice, err := readNotice(bufio.NewReader(bytes.NewReader(encoded)))
		if err != nil {
			return
		}
		var again bytes.Buffer
		require.NoError(t, writeNotice(&again, &notice))
		same, err := readNotice(bufio.NewReader(&again))
		require.NoError(t, err)
		require.Equal(t, notice, same)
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
