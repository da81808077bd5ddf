package workers

import (
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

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
	raw, _ := os.ReadFile(path) // there is no file if the Secret lacks the entry
	all := certificates(raw)
	if len(all) == 0 {
		return cluster.Problem("InvalidCertificate", "%s is missing, or has no certificate; add it", name)
	}
	c := all[0] // a chain begins with the holder's certificate
	if entry != corev1.TLSCertKey {
		// A bundle may retain an old authority beside the new one.
		c = slices.MaxFunc(all, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
	}
	if now.After(c.NotAfter) {
		return cluster.Problem("CertificateExpired",
			"the certificate %q %v of %s is valid only from %s to %s; renew it",
			c.Subject, c.DNSNames, name, c.NotBefore.Format(time.RFC3339), c.NotAfter.Format(time.RFC3339))
	}
	return nil
}

func certificates(file []byte) (all []*x509.Certificate) {
	for block, rest := pem.Decode(file); block != nil; block, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil {
			all = append(all, c)
		}
	}
	return all
}
