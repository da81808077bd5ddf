package mtls

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"
)

// ErrExpired is returned for a certificate that is not valid at present.
var ErrExpired = errors.New("certificate is expired, or not valid yet")

// Limiting returns the certificate with which a file expires. In a chain that is the first one to expire. In a bundle
// of CAs it is the last one, because a bundle may keep an old CA beside the new one.
func Limiting(path string, bundle bool) (*x509.Certificate, error) {
	all, err := readCertificates(path)
	switch {
	case err != nil:
		return nil, err
	case bundle:
		return slices.MaxFunc(all, byExpiry), nil
	}
	return slices.MinFunc(all, byExpiry), nil
}

// readCertificates returns the certificates of a PEM file. It fails if there is none.
func readCertificates(path string) (all []*x509.Certificate, _ error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	for block, rest := pem.Decode(raw); block != nil; block, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil {
			all = append(all, c)
		}
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("no certificate in %s", path)
	}
	return all, nil
}

func byExpiry(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }

// Valid returns ErrExpired unless the certificates that this process has loaded from the files are valid.
func (f Files) Valid(now time.Time) error {
	for _, path := range []string{f.Cert, f.CA} {
		c := inUse.current(path)
		outsideValidity := c != nil && (now.After(c.NotAfter) || now.Before(c.NotBefore))
		if outsideValidity {
			return fmt.Errorf("%w: %s is valid from %s to %s; renew it, or check the clock",
				ErrExpired, path, c.NotBefore.Format(time.RFC3339), c.NotAfter.Format(time.RFC3339))
		}
	}
	return nil
}
