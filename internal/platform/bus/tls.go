package bus

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"github.com/nats-io/nats.go"

	"github.com/smeshery/smeshery/internal/platform/loopback"
)

// withoutTLS at the end of a server's URL permits connections to other machines without TLS.
const withoutTLS = "?tls=disable"

// ErrUnverified is returned for a server on another machine that has no TLS with a trusted certificate.
var ErrUnverified = errors.New("a remote NATS server requires TLS with a trusted certificate; " +
	"set --nats-tls-ca-cert for a private CA or, for a server without TLS, end its URL with " + withoutTLS)

// connectVerified requires verified TLS if a server of the list is beyond loopback. The client has one setting for all
// servers, so withoutTLS after any URL applies to all of them.
func connectVerified(urls string, options ...nats.Option) (*nats.Conn, error) {
	if strings.Contains(urls, withoutTLS) || isLocal(urls) {
		return nats.Connect(strings.ReplaceAll(urls, withoutTLS, ""), options...)
	}
	client, err := nats.Connect(urls, append(options, nats.Secure())...)
	if errors.Is(err, nats.ErrSecureConnWanted) || errors.As(err, new(*tls.CertificateVerificationError)) {
		return nil, fmt.Errorf("%w: %w", err, ErrUnverified)
	}
	return client, err
}

// isLocal reports whether all servers of a list are on loopback.
func isLocal(urls string) bool {
	for text := range strings.SplitSeq(urls, ",") {
		u, err := url.Parse(strings.TrimSpace(text))
		if text != "" && (err != nil || !loopback.Is(u.Host)) {
			return false
		}
	}
	return true
}
