package workers

import (
	"path/filepath"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
)

// checkCertificates reports what otherwise only the node's remote clients would notice.
func (p *pass) checkCertificates() error {
	for _, path := range p.certificates {
		if err := certificateProblem(path, p.now); err != nil {
			return err
		}
	}
	return nil
}

// certificateProblem checks the file of a Secret's entry. The operator has no access to the Secret's private key.
func certificateProblem(path string, now time.Time) error {
	entry := filepath.Base(path)
	name := entry + " in the Secret " + filepath.Base(filepath.Dir(path))
	c, err := mtls.Limiting(path, entry != corev1.TLSCertKey)
	if err != nil { // there is no file if the Secret lacks the entry
		return cluster.Problem("InvalidCertificate", "%s is missing, or contains no certificate; add it", name)
	}
	if now.After(c.NotAfter) {
		return cluster.Problem("CertificateExpired",
			"the certificate %q %v of %s is valid only from %s to %s; renew it",
			c.Subject, c.DNSNames, name, c.NotBefore.Format(time.RFC3339), c.NotAfter.Format(time.RFC3339))
	}
	return nil
}
