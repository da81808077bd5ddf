package mtls

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/textfile"
)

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
	raw, err := textfile.Read(path, textfile.Small)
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
