package rest

import (
	"bytes"
	"crypto/ed25519"
	"encoding/base64"
	"errors"
	"slices"
	"time"

	"github.com/smeshery/smeshery/pkg/poet"
)

// Gate authorises registrations (spec 03 §8.2 checks 1–5). It has no state of a round.
type Gate struct {
	// Certifier is nil if certificates are not supported.
	Certifier *TrustedKeys
	Pow       PowRotation
}

// PowRotation holds the proof-of-work parameters that are accepted.
type PowRotation struct {
	Current poet.PowParams
	// Previous is nil until the first proof.
	Previous *poet.PowParams
}

// After returns the parameters after a round's proof with this root is finished (spec 03 §8.3).
func (p PowRotation) After(root []byte) PowRotation {
	previous := p.Current
	return PowRotation{
		Current:  poet.PowParams{Challenge: root, Difficulty: p.Current.Difficulty},
		Previous: &previous,
	}
}

func (p PowRotation) accepts(params poet.PowParams) bool {
	return params.Equal(p.Current) || p.Previous != nil && params.Equal(*p.Previous)
}

// Check returns the status of a rejected request, or nil. roundEnd is the end of the open round.
func (g *Gate) Check(r *SubmitRequest, roundEnd, now time.Time) *Status {
	switch {
	case len(r.Pubkey) != ed25519.PublicKeySize:
		return refuse(CodeInvalidArgument, "invalid public key")
	case !ed25519.Verify(r.Pubkey, slices.Concat(r.Prefix, r.Challenge), r.Signature):
		return refuse(CodeInvalidArgument, "invalid signature")
	case len(r.Hint) != 0 && len(r.Hint) != poet.CertificateHintSize:
		return refuse(CodeInvalidArgument, "invalid certificate public key hint")
	}
	if status := g.authorise(r, now); status != nil {
		return status
	}
	if r.Deadline != nil && roundEnd.After(*r.Deadline) {
		return refuse(CodeFailedPrecondition, "too late to register for the desired round")
	}
	if len(r.Challenge) != len(poet.Node{}) { // last, because the reference server accepts it after all other checks
		return refuse(CodeInvalidArgument, "invalid challenge")
	}
	return nil
}

// credentials returns what a request has shown that has passed Check.
func (g *Gate) credentials(r *SubmitRequest) poet.Credentials {
	if g.usesCertificate(r) {
		return poet.Credentials{Certified: true}
	}
	return poet.Credentials{ExtraBits: poet.PowBits(r.Pow, r.Pubkey, r.Challenge, r.Nonce) - r.Pow.Difficulty}
}

func (g *Gate) usesCertificate(r *SubmitRequest) bool {
	return g.Certifier != nil && r.Certificate != nil
}

func (g *Gate) authorise(r *SubmitRequest, now time.Time) *Status {
	if g.usesCertificate(r) {
		if err := g.Certifier.Verify(*r.Certificate, r.Hint, r.Pubkey, now); err != nil {
			return refuse(CodeUnauthenticated, "invalid certificate\n"+err.Error())
		}
		return nil
	}
	if !g.Pow.accepts(r.Pow) {
		return refuse(CodeInvalidArgument, "invalid proof of work parameters")
	}
	if err := poet.VerifyPow(r.Pow, r.Pubkey, r.Challenge, r.Nonce); err != nil {
		return refuse(CodeInvalidArgument, "invalid proof of work: invalid leading zero bits")
	}
	return nil
}

// Errors of certificates with the texts of the reference server.
var (
	errNoKey       = errors.New("no matching cert public keys")
	errCertificate = errors.New("invalid certificate")
	errSignature   = errors.New("signature mismatch")
	errPubkey      = errors.New("pubkey mismatch")
)

// TrustedKeys are the certifier keys that a server accepts (spec 03 §8.4).
type TrustedKeys struct {
	// Default is used for requests without a hint; it may be empty.
	Default ed25519.PublicKey
	// More are used only for requests with a hint.
	More []ed25519.PublicKey
}

// ParseKeyFile reads a key file in the directory of trusted keys. It fails unless the content is 32
// bytes in base64.
func ParseKeyFile(content []byte) (ed25519.PublicKey, error) {
	key, err := base64.StdEncoding.DecodeString(string(bytes.TrimSuffix(content, []byte("\n"))))
	if err != nil {
		return nil, err
	}
	if len(key) != ed25519.PublicKeySize {
		return nil, errors.New("certifier key must have 32 bytes")
	}
	return key, nil
}

// Verify verifies a certificate with the default key, or with all keys that match the hint. Errors
// have the texts of the reference server.
func (k *TrustedKeys) Verify(c poet.SignedCertificate, hint, nodeID []byte, now time.Time) error {
	if len(hint) == 0 {
		if len(k.Default) == 0 {
			return errNoKey
		}
		_, err := poet.VerifyCertificate(c, k.Default, nodeID, now)
		return worded(err)
	}
	result := errNoKey
	for _, key := range append([]ed25519.PublicKey{k.Default}, k.More...) {
		if !bytes.HasPrefix(key, hint) {
			continue
		}
		if _, err := poet.VerifyCertificate(c, key, nodeID, now); err == nil {
			return nil
		}
		result = errCertificate
	}
	return result
}

func worded(err error) error {
	var broken *poet.RuleError
	if !errors.As(err, &broken) {
		return err
	}
	switch broken.Rule {
	case poet.RuleCertificateSignature:
		return errSignature
	case poet.RuleCertificatePubkey:
		return errPubkey
	case poet.RuleCertificateExpired:
		return errors.New("certificate expired at " + broken.Detail)
	default:
		return errors.New("decoding certificate: " + broken.Detail)
	}
}
