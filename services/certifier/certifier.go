package certifier

import (
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"mime"
	"net/http"
	"net/netip"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/internal/platform/quota"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/pkg/post"
)

// Limits are for requests that are open at the same time.
type Limits struct {
	// Concurrent is how many proofs are verified at a time, Pending how many others wait.
	Concurrent, Pending int
	// Body is the size of a request in bytes.
	Body int64
}

// Config configures a Certifier.
type Config struct {
	// Key returns the current key.
	Key func() ed25519.PrivateKey
	// Expiration is how long certificates are valid; 0 is for ever.
	Expiration time.Duration
	Limits     Limits
}

// Deps has the dependencies of a Certifier. All are required.
type Deps struct {
	// Verify verifies a proof with Params; *post.Verifier has both.
	Verify   func(*post.Task) error
	Params   post.Params
	Log      *slog.Logger
	Registry prometheus.Registerer
	Now      func() time.Time
}

// Certifier is the server's handler.
type Certifier struct {
	cfg  Config
	deps Deps
	// turns has the requests that are verified, and pending those that wait for that, by their addresses.
	turns    chan struct{}
	pending  *quota.Quota[netip.Prefix]
	requests *prometheus.CounterVec
}

// New returns a Certifier. It panics if its metrics are registered already.
func New(cfg Config, deps Deps) *Certifier {
	c := &Certifier{
		cfg: cfg, deps: deps,
		pending: quota.New[netip.Prefix](int64(cfg.Limits.Pending) + 1), // a quota always leaves one free
		turns:   make(chan struct{}, cfg.Limits.Concurrent),
		requests: metric.CounterVec(deps.Registry, "certifier_requests_total",
			"Certificate requests, by response status.", "status"),
	}
	// Checks of problems compare the refusals with this series, also while no request has succeeded.
	c.requests.WithLabelValues(strconv.Itoa(http.StatusOK))
	return c
}

// Handler returns the handler of the server's only path.
func (c *Certifier) Handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST "+rest.CertifyPath, c.serve)
	return mux
}

// refusal is an error with the status of its response.
type refusal struct {
	status int
	error
}

func refuse(status int, format string, args ...any) error {
	return &refusal{status, fmt.Errorf(format, args...)}
}

// serve replies with a certificate, or with the reason for refusing it.
func (c *Certifier) serve(w http.ResponseWriter, r *http.Request) {
	key := c.cfg.Key()
	signed, err := c.certify(w, r, key)
	c.report(err)
	if err != nil {
		c.serveError(w, err)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(struct {
		Certificate []byte `json:"certificate"`
		Signature   []byte `json:"signature"`
		Key         []byte `json:"pub_key"`
	}{signed.Data, signed.Signature, key.Public().(ed25519.PublicKey)})
	c.requests.WithLabelValues(strconv.Itoa(http.StatusOK)).Inc()
}

// report records the outcome of a request. One that is malformed says nothing about the certifier.
func (c *Certifier) report(err error) {
	reporter := health.Of(c.deps.Log)
	refused, isRefusal := errors.AsType[*refusal](err)
	if !isRefusal {
		const failing = "The certifier is returning internal errors"
		reporter.Within(10*time.Minute).Attempt(health.RequestsFailing, failing, err)
	}
	switch {
	case err == nil, isRefusal && refused.status == http.StatusForbidden:
		reporter.Within(time.Hour).Attempt(health.CertifierRejectsAll, "", err)
	case isRefusal && refused.status == http.StatusTooManyRequests:
		const full = "The certifier refused {count} {request|requests} because too many were queued"
		reporter.Event(health.Finding{Code: health.Overloaded, Subject: full})
	}
}

// serveError sends a refusal to the client. The text of any other error is only logged.
func (c *Certifier) serveError(w http.ResponseWriter, err error) {
	status := http.StatusInternalServerError
	text := "internal error"
	if refused, ok := errors.AsType[*refusal](err); ok {
		status = refused.status
		text = err.Error()
	} else {
		c.deps.Log.Error("certifying failed", "err", err)
	}
	http.Error(w, text, status)
	c.requests.WithLabelValues(strconv.Itoa(status)).Inc()
}

func (c *Certifier) certify(
	w http.ResponseWriter, r *http.Request, key ed25519.PrivateKey,
) (poet.SignedCertificate, error) {
	task, err := c.parse(w, r)
	if err != nil {
		return poet.SignedCertificate{}, err
	}
	if err := c.verify(r, task); err != nil {
		return poet.SignedCertificate{}, err
	}
	certificate := poet.Certificate{Pubkey: task.Statement.NodeID[:]}
	if c.cfg.Expiration > 0 {
		certificate.Expiration = new(uint64(c.deps.Now().Add(c.cfg.Expiration).Unix()))
	}
	return poet.SignCertificate(key, certificate)
}

// parse reads the request. All fields are required.
func (c *Certifier) parse(w http.ResponseWriter, r *http.Request) (*post.Task, error) {
	if kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type")); err != nil || kind != "application/json" {
		return nil, refuse(http.StatusUnsupportedMediaType, "the content type is not application/json")
	}
	raw, err := io.ReadAll(http.MaxBytesReader(w, r.Body, c.cfg.Limits.Body))
	if large, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return nil, refuse(http.StatusRequestEntityTooLarge, "the request has more than %d bytes", large.Limit)
	}
	if err != nil || !json.Valid(raw) {
		return nil, refuse(http.StatusBadRequest, "the request is not JSON")
	}
	var fields map[string]map[string]json.RawMessage
	if err := json.Unmarshal(raw, &fields); err != nil {
		return nil, refuse(http.StatusUnprocessableEntity, "%w", err)
	}
	for _, name := range [][2]string{
		{"proof", "nonce"}, {"proof", "indices"}, {"proof", "pow"},
		{"metadata", "node_id"}, {"metadata", "commitment_atx_id"},
		{"metadata", "challenge"}, {"metadata", "num_units"},
	} {
		if fields[name[0]][name[1]] == nil {
			return nil, refuse(http.StatusUnprocessableEntity, "missing field %s.%s", name[0], name[1])
		}
	}
	var in struct {
		Proof    post.Proof     `json:"proof"`
		Metadata post.Statement `json:"metadata"`
	}
	if err := json.Unmarshal(raw, &in); err != nil {
		return nil, refuse(http.StatusUnprocessableEntity, "%w", err)
	}
	return &post.Task{Proof: in.Proof, Statement: in.Metadata, Select: post.All()}, nil
}

// awaitTurn acquires a turn for a verification, and waits for it if the client's address has a place left. It is for
// complete requests only, so that a client holds no place by sending slowly.
func (c *Certifier) awaitTurn(r *http.Request) error {
	select {
	case c.turns <- struct{}{}:
		return nil
	default:
	}
	from := connlimit.AddressOf(connlimit.Client(r))
	if !c.pending.Acquire(from, 1) {
		return refuse(http.StatusTooManyRequests, "too many requests, try again later")
	}
	defer c.pending.Release(from, 1)
	select {
	case c.turns <- struct{}{}:
		return nil
	case <-r.Context().Done():
		return refuse(http.StatusBadRequest, "the client disconnected")
	}
}

// verify verifies all indices of a proof. It refuses weak ones in any network, because no consensus depends on that.
func (c *Certifier) verify(r *http.Request, task *post.Task) error {
	if p := &c.deps.Params; task.Proof.IsWeak(p.K2, task.Statement.NumUnits, p.LabelsPerUnit) {
		return refuse(http.StatusForbidden, "invalid proof: %s", post.Weakness)
	}
	if err := c.awaitTurn(r); err != nil {
		return err
	}
	defer func() { <-c.turns }()
	err := c.deps.Verify(task)
	if post.RuleOf(err) != "" {
		return refuse(http.StatusForbidden, "invalid proof: %w", err)
	}
	return err
}
