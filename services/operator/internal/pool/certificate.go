package pool

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/smeshery/smeshery/services/operator/internal/cluster"
)

// checkCertificates reports what otherwise only the node's remote clients would notice.
func (p *pass) checkCertificates(ctx context.Context) error {
	for _, name := range p.cfg.CertificateSecrets {
		var secret corev1.Secret
		if err := p.Get(ctx, p.Key(name), &secret); err != nil {
			return fmt.Errorf("read certificates: %w", err)
		}
		if err := certificateProblem(&secret, p.now); err != nil {
			return err
		}
	}
	return nil
}

func certificateProblem(secret *corev1.Secret, now time.Time) error {
	if cert := secret.Data[corev1.TLSCertKey]; cert != nil || lastToExpire(secret.Data["ca.crt"]) == nil {
		pair, err := tls.X509KeyPair(cert, secret.Data[corev1.TLSPrivateKeyKey])
		if err != nil {
			return cluster.Problem("InvalidCertificate",
				"%v; the Secret %s needs tls.crt and tls.key, or an authority's ca.crt", err, secret.Name)
		}
		if now.After(pair.Leaf.NotAfter) {
			return expired(pair.Leaf, "the Secret "+secret.Name)
		}
	}
	for _, file := range slices.Sorted(maps.Keys(secret.Data)) {
		if c := lastToExpire(secret.Data[file]); c != nil && now.After(c.NotAfter) {
			return expired(c, file+" in the Secret "+secret.Name)
		}
	}
	return nil
}

// expired returns the problem of a certificate that is not valid now.
func expired(c *x509.Certificate, owner string) error {
	return cluster.Problem("CertificateExpired",
		"the certificate %q %v of %s is valid only from %s to %s; renew it",
		c.Subject, c.DNSNames, owner, c.NotBefore.Format(time.RFC3339), c.NotAfter.Format(time.RFC3339))
}

// lastToExpire returns nil for a file without certificates. A bundle may retain an old authority beside the new one.
func lastToExpire(file []byte) (last *x509.Certificate) {
	for block, rest := pem.Decode(file); block != nil; block, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil &&
			(last == nil || c.NotAfter.After(last.NotAfter)) {
			last = c
		}
	}
	return last
}
