package rest_test

import (
	"crypto/ed25519"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
)

type certifierCase struct {
	NodeID       hexBytes `json:"node_id"`
	Expiration   *decimal
	Seed         hexBytes `json:"certifier_seed"`
	PublicKey    hexBytes `json:"certifier_pubkey"`
	Certificate  hexBytes
	Signature    hexBytes
	ResponseJSON string `json:"response_json"`
	Verify       string `json:"verify_2024_or_later"`
	VerifyError  string `json:"verify_error"`
}

// These certificates are from the reference certifier.
func TestPostCertificates_Vectors(t *testing.T) {
	vectors.Run(t, "post/poet_certificates", func(t *testing.T, c certifierCase) {
		signed := poet.SignedCertificate{Data: c.Certificate, Signature: c.Signature}
		for _, now := range []time.Time{
			time.Date(2024, 1, 1, 0, 0, 0, 0, time.UTC), time.Date(2099, 12, 31, 0, 0, 0, 0, time.UTC),
		} {
			want := c.rule(now)
			_, err := poet.VerifyCertificate(signed, ed25519.PublicKey(c.PublicKey), c.NodeID, now)
			requireRule(t, want, err)
			if c.ResponseJSON != "" {
				got, err := rest.ParseCertified([]byte(c.ResponseJSON), ed25519.PublicKey(c.PublicKey),
					c.NodeID.Array32(), now)
				requireRule(t, want, err)
				if want == "" {
					require.Equal(t, signed, got)
				}
			}
		}
		if c.Seed != nil {
			issued, err := poet.SignCertificate(
				ed25519.NewKeyFromSeed(c.Seed), poet.Certificate{Pubkey: c.NodeID, Expiration: (*uint64)(c.Expiration)})
			require.NoError(t, err)
			require.Equal(t, signed, issued)
		}
	})
}

func requireRule(t *testing.T, want poet.Rule, err error) {
	t.Helper()
	if want == "" {
		require.NoError(t, err)
	} else {
		require.ErrorIs(t, err, want.Broken())
	}
}

// rule returns the rule that the certificate breaks at a time, if any.
func (c *certifierCase) rule(now time.Time) poet.Rule {
	switch {
	case c.VerifyError == "signature mismatch":
		return poet.RuleCertificateSignature
	case c.VerifyError == "pubkey mismatch":
		return poet.RuleCertificatePubkey
	case strings.HasPrefix(c.VerifyError, "decoding"):
		return poet.RuleCertificateData
	case c.VerifyError != "":
		return poet.Rule(c.VerifyError) // unknown name
	case c.Verify == "ok":
		return ""
	case c.Verify == "expired", uint64(*c.Expiration) < uint64(now.Unix()):
		return poet.RuleCertificateExpired
	}
	return ""
}
