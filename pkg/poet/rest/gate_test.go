package rest_test

import (
	"crypto/ed25519"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
)

// The reference server accepts challenges of any length (spec 03 §21 item 1). A request
// that it rejects for another reason must get the same error here.
func TestGate_ChecksChallengeLengthLast(t *testing.T) {
	key := ed25519.NewKeyFromSeed(make([]byte, 32))
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	gate := rest.Gate{Certifier: &rest.TrustedKeys{}}
	for _, c := range []struct {
		spoil   func(r *rest.SubmitRequest)
		message string
	}{
		{func(r *rest.SubmitRequest) { r.Signature = make([]byte, 64) }, "invalid signature"},
		{func(r *rest.SubmitRequest) { r.Hint = []byte{1} }, "invalid certificate public key hint"},
		{func(r *rest.SubmitRequest) { r.Pow.Difficulty++ }, "invalid proof of work parameters"},
		{
			func(r *rest.SubmitRequest) { r.Certificate = &poet.SignedCertificate{} },
			"invalid certificate\nno matching cert public keys",
		},
		{func(r *rest.SubmitRequest) { r.Deadline = &time.Time{} }, "too late to register for the desired round"},
		{func(*rest.SubmitRequest) {}, "invalid challenge"},
	} {
		for _, size := range []int{0, 31, 33} {
			r := rest.SubmitRequest{
				Prefix: []byte("prefix"), Challenge: make([]byte, size), Pubkey: key.Public().(ed25519.PublicKey),
			}
			r.Signature = ed25519.Sign(key, slices.Concat(r.Prefix, r.Challenge))
			c.spoil(&r)
			status := gate.Check(&r, now, now)
			require.NotNil(t, status)
			require.Equal(t, c.message, status.Message, "%d bytes", size)
		}
	}
}
