package poetclient

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"net/http"
	"net/url"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
)

// Certify requests a certificate from the PoET's certifier and validates it for the
// identity of the request. An invalid certificate is a *poet.RuleError.
func (c *Client) Certify(
	ctx context.Context, at rest.CertifierInfo, proof *rest.CertifyRequest,
) (poet.SignedCertificate, error) {
	target, err := url.JoinPath(at.URL, rest.CertifyPath)
	if err != nil {
		return poet.SignedCertificate{}, fmt.Errorf("%w: certifier address: %w", rest.ErrMalformed, err)
	}
	cfg := &c.cfg.Certifier
	r := &request{http.MethodPost, target, proof.Body(), c.certifier}
	backoff := actor.Backoff{Initial: cfg.RetryDelay, Max: cfg.MaxRetryDelay}
	for retry := 0; ; retry++ {
		signed, err := exchange(ctx, c, r, small(func(body []byte) (poet.SignedCertificate, error) {
			return rest.ParseCertified(body, ed25519.PublicKey(at.Pubkey), proof.NodeID, c.cfg.Now())
		}))
		retryable := err != nil && !isPermanent(err) && rest.RetryableCertify(statusOf(err))
		if !retryable || retry >= cfg.MaxRetries {
			return signed, err
		}
		if actor.Sleep(ctx, backoff.Longest(retry+1)) != nil {
			return signed, ended(ctx, err)
		}
	}
}
