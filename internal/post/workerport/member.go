package workerport

import (
	"cmp"
	"context"
	"crypto"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/post/enrollment"
)

// refreshInterval is how often a worker reads its token, and asks its node whom to trust.
const refreshInterval = 5 * time.Second

var joinBackoff = actor.Backoff{Initial: 100 * time.Millisecond, Max: 2 * time.Second}

// ErrNoToken means that a worker cannot join.
var ErrNoToken = errors.New("the worker has neither a certificate nor a token")

var errNotRefreshed = errors.New("the node has not replied yet")

// MemberConfig configures a Member.
type MemberConfig struct {
	// Addresses and Dir are the arguments of NewClient.
	Addresses, Dir string
	Role           string
	// Token returns the worker's latest token; empty if it has none.
	Token func() (string, error)
	// FixedToken is set if Token always returns the same.
	FixedToken bool
}

// Member keeps the credentials and the peers in a worker's data directory current. The rest of the worker only reads
// those files. Only Ready may be called concurrently.
type Member struct {
	cfg    MemberConfig
	client *Client
	// refused is the last token that the node has refused, with the reason. It is not sent again.
	refused    string
	refusedErr error
	// logged has the last error of each step.
	logged      map[string]string
	lastRefresh atomic.Pointer[error]
}

// NewMember does no I/O.
func NewMember(cfg MemberConfig) *Member {
	m := &Member{cfg: cfg, client: NewClient(cfg.Addresses, cfg.Dir), logged: make(map[string]string)}
	m.lastRefresh.Store(&errNotRefreshed)
	return m
}

// LogIn returns the worker that the certificate names. It joins first if its token is new.
func (m *Member) LogIn(ctx context.Context, log *slog.Logger) (enrollment.Worker, error) {
	joinErr := m.joinIfInvited(ctx, log) // it may be an old token in the flags of a service
	credentials, err := enrollment.LoadCredentials(m.cfg.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		err = ErrNoToken
	}
	if err == nil && credentials.Worker().Role != m.cfg.Role {
		err = fmt.Errorf("%w: the certificate in %s is not for a %s worker", enrollment.ErrRole, m.cfg.Dir, m.cfg.Role)
	}
	if err != nil {
		return enrollment.Worker{}, cmp.Or(joinErr, err)
	}
	return credentials.Worker(), nil
}

// AwaitLogIn repeats LogIn until it succeeds or ctx ends. If the token is fixed, it waits only for the node to start.
func (m *Member) AwaitLogIn(ctx context.Context, log *slog.Logger) (enrollment.Worker, error) {
	for failures := 1; ; failures++ {
		worker, err := m.LogIn(ctx, log)
		if err == nil || m.cfg.FixedToken && !isNodeAbsent(err) {
			return worker, err
		}
		if m.isNews(ctx, "join", err) {
			log.Warn("worker waits to join", telemetry.KeyErr, err)
		}
		if err := joinBackoff.Sleep(ctx, failures); err != nil {
			return worker, err
		}
	}
}

// isNodeAbsent reports whether the node that has issued a token could not reply, so that it may still accept it.
func isNodeAbsent(err error) bool {
	isTemporary := errors.Is(err, bus.Unavailable) || errors.Is(err, bus.Busy) || errors.Is(err, bus.DeadlineExceeded)
	return isTemporary && errclass.Of(err) != errclass.OtherNode
}

// Settings returns the network's settings.
func (m *Member) Settings(ctx context.Context) ([]byte, error) { return m.client.Settings(ctx) }

// AwaitSettings repeats Settings until it succeeds or ctx ends. Meanwhile it follows the token, because the node may
// return without knowing the certificate.
func (m *Member) AwaitSettings(ctx context.Context, log *slog.Logger) ([]byte, error) {
	for failures := 1; ; failures++ {
		joinErr := m.joinIfInvited(ctx, log)
		settings, err := m.Settings(ctx)
		if err == nil {
			return settings, nil
		}
		if err = errors.Join(err, joinErr); m.isNews(ctx, "settings", err) {
			log.Warn("worker waits for the network's settings", telemetry.KeyErr, err)
		}
		if err := joinBackoff.Sleep(ctx, failures); err != nil {
			return nil, err
		}
	}
}

// Run follows the token and the node until ctx ends.
func (m *Member) Run(ctx context.Context, log *slog.Logger) {
	for ctx.Err() == nil {
		if err := m.joinIfInvited(ctx, log); m.isNews(ctx, "join", err) {
			log.Warn("token not used; the worker keeps its certificate", telemetry.KeyErr, err)
		}
		err := m.Refresh(ctx, log)
		m.lastRefresh.Store(&err)
		if m.isNews(ctx, "refresh", err) {
			log.Warn("refreshing the worker's credentials failed; retrying", telemetry.KeyErr, err)
		}
		_ = actor.Sleep(ctx, refreshInterval) // the loop checks ctx
	}
	m.Close()
}

// Ready returns nil while the node accepts the worker.
func (m *Member) Ready() error { return *m.lastRefresh.Load() }

// Close ends the use of the connection. The next request opens another one, with the latest credentials.
func (m *Member) Close() { m.client.Close() }

// isNews reports whether a step has failed, and with another error than last time.
func (m *Member) isNews(ctx context.Context, step string, err error) bool {
	last := m.logged[step]
	m.logged[step] = fmt.Sprint(err)
	return err != nil && ctx.Err() == nil && m.logged[step] != last
}

func (m *Member) joinIfInvited(ctx context.Context, log *slog.Logger) error {
	text, err := m.cfg.Token()
	if err != nil || text == "" {
		return err
	}
	if text == m.refused {
		return m.refusedErr
	}
	token, err := enrollment.ParseToken(text)
	if err != nil {
		return err
	}
	if old, err := enrollment.LoadCredentials(m.cfg.Dir); err == nil && old.IsFrom(token) {
		return nil
	}
	joined, err := Join(ctx, m.cfg.Addresses, token, m.cfg.Role, m.cfg.Dir)
	if errors.Is(err, bus.Forbidden) {
		m.refused = text
		m.refusedErr = err
	}
	if err != nil {
		return err
	}
	m.Close()
	log.Info("worker joined", "worker", joined.Worker().Name(), "dir", m.cfg.Dir)
	return nil
}

// Join gets credentials for a token, and stores them in a worker's data directory.
func Join(
	ctx context.Context, addresses string, token enrollment.Token, role, dir string,
) (*enrollment.Credentials, error) {
	key, err := enrollment.JoiningKey(dir)
	if err != nil {
		return nil, err
	}
	c := connect(addresses, func() (*tls.Config, error) { return clientTLS(key, token.CAName()), nil })
	defer c.Close()
	join := request{method: http.MethodPost, path: pathJoin + role, body: []byte(token.String())}
	var chain []byte
	for range c.addresses { // a replica that fails closes the connection, and the next attempt reaches another one
		chain, err = c.exchange(ctx, join)
		if err == nil {
			return enrollment.StoreCredentials(dir, key.PrivateKey, chain)
		}
	}
	return nil, err
}

// Refresh stores the node's enrollment.Trust, and renews its certificate if that is due.
func (m *Member) Refresh(ctx context.Context, log *slog.Logger) error {
	reply, err := m.client.exchange(ctx, request{method: http.MethodGet, path: pathTrust})
	if err != nil {
		return err
	}
	var trust enrollment.Trust
	if err := json.Unmarshal(reply, &trust); err != nil {
		return fmt.Errorf("%s: %w", pathTrust, err)
	}
	if err := trust.Store(m.cfg.Dir); err != nil {
		return err
	}
	old, err := enrollment.LoadCredentials(m.cfg.Dir)
	switch {
	case err != nil:
		return err
	case enrollment.CAName(old.CA) != trust.CA:
		next, err := enrollment.JoiningKey(m.cfg.Dir)
		if err != nil {
			return err
		}
		return m.renew(ctx, log, next.PrivateKey)
	case old.NeedsRenewal(time.Now()):
		return m.renew(ctx, log, old.PrivateKey) // the key stays, so that an old backup of the node still admits it
	}
	return nil
}

func (m *Member) renew(ctx context.Context, log *slog.Logger, key crypto.PrivateKey) error {
	defer m.Close()
	encoded, err := x509.CreateCertificateRequest(rand.Reader, new(x509.CertificateRequest), key)
	if err != nil {
		return err
	}
	chain, err := m.client.exchange(ctx, request{method: http.MethodPost, path: pathRenew, body: encoded})
	if err != nil {
		return err
	}
	renewed, err := enrollment.StoreCredentials(m.cfg.Dir, key, chain)
	if err != nil {
		return err
	}
	log.Info("certificate of the worker renewed", "expires", renewed.Leaf.NotAfter)
	return nil
}
