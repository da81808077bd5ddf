package poetclient

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
)

// CertifierConfig configures requests to a certifier (spec 03 §15.1).
type CertifierConfig struct {
	MaxRetries    int
	RetryDelay    time.Duration
	MaxRetryDelay time.Duration
	// HTTP is http.DefaultClient if nil.
	HTTP *http.Client
	// Now returns the time for validating certificates.
	Now func() time.Time
}

// Certify requests a certificate from the certifier of a PoET and validates it for the
// identity of the request. Errors are a *poet.RuleError for an invalid certificate,
// that of ctx, or have the last status.
func Certify(
	ctx context.Context, cfg CertifierConfig, at rest.CertifierInfo, request *rest.CertifyRequest,
) (poet.SignedCertificate, error) {
	target, err := url.JoinPath(at.URL, rest.CertifyPath)
	if err != nil {
		return poet.SignedCertificate{}, fmt.Errorf("certifier address: %w", err)
	}
	if cfg.HTTP == nil {
		cfg.HTTP = http.DefaultClient
	}
	backoff := actor.Backoff{Initial: cfg.RetryDelay, Max: cfg.MaxRetryDelay}
	for retry := 0; ; retry++ {
		status, body, err := exchange(ctx, cfg.HTTP, http.MethodPost, target, request.Body())
		switch {
		case ctx.Err() != nil:
			return poet.SignedCertificate{}, ctx.Err()
		case err == nil && status == http.StatusOK:
			return rest.ParseCertified(body, ed25519.PublicKey(at.Pubkey), request.NodeID, cfg.Now())
		case err == nil && !rest.RetryableCertify(status), err != nil && isPermanent(err), retry >= cfg.MaxRetries:
			return poet.SignedCertificate{}, fmt.Errorf("certifier: status %d: %.200q: %w", status, body, orNone(err))
		}
		if err := actor.Sleep(ctx, backoff.Longest(retry+1)); err != nil {
			return poet.SignedCertificate{}, err
		}
	}
}
