package webhook

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
	"unicode/utf8"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

func urlFile(t *testing.T, url string) string {
	file := filepath.Join(t.TempDir(), "url")
	require.NoError(t, os.WriteFile(file, []byte(url+"\n"), 0o600))
	return file
}

// world is a node with gateways, and the receivers of their requests.
type world struct {
	t   *testing.T
	cfg Config

	mu       sync.Mutex
	gateways []*Sender
	alerts   []triage.Alert
	// With noNATS the gateways are apart, and with frozen their status is not renewed.
	noNATS, frozen, refusing bool
	messages                 []message
	requests, pings          int
}

func inWorld(t *testing.T, heartbeat time.Duration, test func(*testing.T, *world)) {
	cfg := Config{urlFile(t, "https://chat/secret"), heartbeat, urlFile(t, "https://switch/secret")}
	synctest.Test(t, func(t *testing.T) { test(t, &world{t: t, cfg: cfg}) })
}

func (w *world) RoundTrip(r *http.Request) (*http.Response, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	var m message
	err := json.NewDecoder(r.Body).Decode(&m)
	reply := &http.Response{StatusCode: http.StatusNoContent, Body: http.NoBody}
	if r.URL.Host == "switch" {
		w.pings++
		return reply, err
	}
	w.requests++
	if w.refusing {
		reply.StatusCode = http.StatusTooManyRequests
	} else {
		w.messages = append(w.messages, m)
	}
	return reply, err
}

func (w *world) snapshot() *monitor.Snapshot {
	w.mu.Lock()
	defer w.mu.Unlock()
	s := &pb.Status{Network: "mainnet", Time: timestamppb.Now(), Services: []*pb.Service{{Name: monitor.Postgres}}}
	if !w.noNATS {
		s.Services = append(s.Services, &pb.Service{Name: "NATS"})
	}
	if w.frozen {
		s.Time = timestamppb.New(time.Now().Add(-time.Hour))
	}
	return &monitor.Snapshot{Status: s, Alerts: w.alerts}
}

func (w *world) notify(state contract.WebhookState) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, s := range w.gateways {
		if !w.noNATS {
			s.Receive(w.t.Context(), state)
		}
	}
}

// start starts a gateway, out of step with the earlier ones.
func (w *world) start() (s *Sender, stop func()) {
	s = New(w.cfg, Deps{
		Snapshot: w.snapshot, Notify: w.notify, Now: time.Now, Transport: w,
		Log: slog.New(slog.DiscardHandler), Registry: prometheus.NewRegistry(),
	})
	w.change(func() { w.gateways = append(w.gateways, s) })
	ctx, stop := context.WithCancel(w.t.Context())
	go s.Run(ctx)
	time.Sleep(time.Second)
	return s, stop
}

func (w *world) change(do func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	do()
}

func (w *world) set(alerts ...triage.Alert) { w.change(func() { w.alerts = alerts }) }

// after returns the messages of a time, as in "+Raised -Resolved".
func (w *world) after(d time.Duration) (out []string) {
	w.change(func() { w.messages, w.requests, w.pings = nil, 0, 0 })
	time.Sleep(d)
	synctest.Wait()
	for _, m := range w.messages {
		var words []string
		for _, p := range m.Raised {
			words = append(words, "+"+p.Problem)
		}
		for _, p := range m.Resolved {
			words = append(words, "-"+p.Problem)
		}
		if m.Event != eventChange {
			words = append(words, fmt.Sprint(m.Event, " ", len(m.Open)))
		}
		out = append(out, strings.Join(words, " "))
	}
	return out
}

func alert(name string, size int) triage.Alert {
	return triage.Alert{Key: name + "/", Size: size, Due: true, Problem: &pb.Problem{
		Alert: name, Critical: true, Summary: fmt.Sprint(size, " identities"), Resolution: "Act.",
	}}
}

func TestSender_RaisesAndResolvesOnce(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		w.start()
		early := alert("B", 1)
		early.Due, early.MayBecomeDue = false, true
		w.set(early)
		require.Empty(t, w.after(10*time.Minute), "its delay has not passed")
		w.set(alert("A", 960), alert("B", 1))
		require.Equal(t, []string{"+A +B"}, w.after(interval))
		w.set(alert("A", 1000), alert("B", 1))
		require.Empty(t, w.after(time.Hour))
		w.set(alert("A", 1920), alert("B", 1))
		require.Equal(t, []string{"+A"}, w.after(interval), "it has doubled")
		w.set(alert("A", 960), alert("B", 1))
		require.Empty(t, w.after(time.Hour))
		w.set(alert("A", 1920), alert("B", 1))
		require.Equal(t, []string{"+A"}, w.after(interval), "it has shrunk, and doubled again")

		w.set(alert("B", 1))
		require.Empty(t, w.after(resolveAfter/2))
		w.set(alert("A", 1920), early)
		require.Empty(t, w.after(time.Hour), "it was absent only briefly")
		w.change(func() { w.alerts, w.noNATS = nil, true })
		require.Empty(t, w.after(time.Hour), "the reports of processes cannot arrive")
		w.change(func() { w.noNATS = false })
		require.Equal(t, []string{"-A -B"}, w.after(time.Hour))
	})
}

func TestSender_RaisesAWarningAgainWhenItCostsRewards(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		w.start()
		cause := alert("A", 1)
		w.set(cause)
		require.Equal(t, []string{"+A"}, w.after(time.Hour))
		cause.DueCritical = 1
		w.set(cause)
		require.Equal(t, []string{"+A"}, w.after(time.Hour))
		require.Empty(t, w.after(time.Hour))
	})
}

func TestSender_RetriesWithoutLosingAProblem(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		w.refusing = true
		s, _ := w.start()
		w.set(alert("A", 1))
		w.after(time.Hour)
		require.Less(t, w.requests, 35)
		require.Zero(t, w.pings, "the dead man's switch reports what the webhook cannot")
		require.EqualValues(t, 1, testutil.ToFloat64(s.failing.WithLabelValues("--webhook-url-file")))
		w.set(alert("B", 1))
		w.after(time.Hour)
		w.change(func() { w.refusing = false })
		require.Equal(t, []string{"+A +B", "-A"}, w.after(10*time.Minute))
		require.Positive(t, w.pings)
	})
}

func TestSender_BoundsTheMessagesOfAFlappingProblem(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		w.start()
		var all []string
		for range 60 {
			w.set(alert("A", 1))
			all = append(all, w.after(30*time.Second)...)
			w.set()
			all = append(all, w.after(90*time.Second)...)
		}
		require.LessOrEqual(t, len(all), burst+int(2*time.Hour/messageInterval))
		all = append(all, w.after(time.Hour)...)
		require.Equal(t, "-A", all[len(all)-1])
	})
}

func TestSender_Heartbeats(t *testing.T) {
	inWorld(t, 24*time.Hour, func(t *testing.T, w *world) {
		w.start()
		require.Equal(t, []string{"heartbeat 0"}, w.after(time.Minute), "at the start")
		w.set(alert("A", 1))
		require.Equal(t, []string{"+A", "heartbeat 1"}, w.after(25*time.Hour))
		require.InDelta(t, 25*60, w.pings, 1)
		w.change(func() { w.frozen = true })
		require.Empty(t, w.after(25*time.Hour))
		require.Zero(t, w.pings)
	})
}

func TestSender_OneOfSeveralGatewaysSends(t *testing.T) {
	inWorld(t, 24*time.Hour, func(t *testing.T, w *world) {
		_, stop := w.start()
		w.start()
		w.set(alert("A", 1), alert("B", 1))
		require.Equal(t, []string{"+A +B"}, w.after(10*time.Minute))
		require.Equal(t, 10, w.pings)
		w.start()
		stop()
		w.set(alert("A", 1))
		require.Equal(t, []string{"-B"}, w.after(10*time.Minute), "another gateway continues")

		w.change(func() { w.noNATS, w.alerts = true, []triage.Alert{alert("A", 1), alert("NATSDown", 1)} })
		require.Equal(t, []string{"+NATSDown", "+NATSDown"}, w.after(10*time.Minute))
		w.change(func() { w.noNATS, w.alerts = false, nil })
		require.Equal(t, []string{"-A -NATSDown"}, w.after(10*time.Minute))
	})
}

func TestMessage_FitsAChatAndMentionsNobody(t *testing.T) {
	var c changes
	for i := range contract.MaxSentProblems {
		e := &entry{Alert: alert(fmt.Sprint(i), 1920)}
		e.Detail = "@everyone <!channel> [a](http://b)\n" + strings.Repeat("ä", 1000)
		c.raised = append(c.raised, e)
	}
	var m message
	require.NoError(t, json.Unmarshal(encode(eventChange, "rack1", &pb.Status{Network: "mainnet"}, c), &m))
	require.Less(t, utf8.RuneCountInString(m.Content), 2000)
	require.Contains(t, m.Text, "Smeshery rack1 (mainnet): 256 problems need attention\nCRITICAL: 1920 identities - ")
	require.NotRegexp(t, `@|<!|\]\(`, m.Text)
	require.Len(t, m.Raised, contract.MaxSentProblems)
}

func TestReceiver_ErrorsHaveNoPartOfTheURL(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/secret/moved":
			http.Redirect(w, r, "/secret/ok", http.StatusFound)
		case "/secret/echo":
			conn, _, _ := http.NewResponseController(w).Hijack()
			_, _ = io.WriteString(conn, r.URL.Path+"\r\n\r\n")
			_ = conn.Close()
		case "/secret/refused":
			http.Error(w, r.URL.Path, http.StatusForbidden)
		}
	}))
	defer server.Close()
	unknown := &http.Transport{DialContext: func(_ context.Context, _, address string) (net.Conn, error) {
		return nil, errors.New("no such host " + address)
	}}
	post := func(file string, transport http.RoundTripper) error {
		return receiver{"--flag", file}.post(t.Context(), transport, []byte("{}"))
	}
	require.NoError(t, post(urlFile(t, server.URL+"/secret/ok"), nil))
	for _, err := range []error{
		post(urlFile(t, server.URL+"/secret/moved"), nil), post(urlFile(t, server.URL+"/secret/echo"), nil),
		post(urlFile(t, server.URL+"/secret/refused"), nil), post(urlFile(t, "https://secret.example/secret"), unknown),
		post(urlFile(t, "ftp://a/secret"), nil), post(urlFile(t, "https://a/%secret"), nil),
		post("https://secret", nil),
	} {
		require.ErrorContains(t, err, "--flag")
		require.NotContains(t, strings.TrimSuffix(err.Error(), "is a secret"), "secret")
	}
}
