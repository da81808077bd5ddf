package pool

import (
	"context"
	"crypto/tls"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/smeshery/smeshery/services/operator/internal/cluster"
)

// checkCertificate reports what otherwise only the node's remote clients would notice.
func (p *pass) checkCertificate(ctx context.Context) error {
	name := p.cfg.CertificateSecret
	if name == "" {
		return nil
	}
	var secret corev1.Secret
	if err := p.Get(ctx, p.Key(name), &secret); err != nil {
		return fmt.Errorf("certificateSecret: %w", err)
	}
	pair, err := tls.X509KeyPair(secret.Data[corev1.TLSCertKey], secret.Data[corev1.TLSPrivateKeyKey])
	if err != nil {
		return cluster.Problem("InvalidCertificate", "%v; replace tls.crt and tls.key of the Secret %s", err, name)
	}
	if p.now.After(pair.Leaf.NotAfter) {
		return cluster.Expired(pair.Leaf, "the Secret "+name)
	}
	return nil
}
