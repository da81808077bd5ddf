package enrollment

import (
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"strings"
)

// ErrToken means that a text is no token.
var ErrToken = errors.New(`expected a token from "smeshery worker invite"`)

// The lengths of the parts of a token. Each has at least 128 bits.
const (
	caDigits     = 32
	secretLength = 26
)

// Token is an invitation. Its text is CA.SECRET.
type Token struct {
	// ca is the beginning of the fingerprint of the node's CA.
	ca, secret string
}

func newToken(ca *x509.Certificate) Token {
	return Token{ca: CAName(ca), secret: rand.Text()[:secretLength]}
}

// ParseToken is the inverse of Token.String.
func ParseToken(text string) (Token, error) {
	ca, secret, _ := strings.Cut(text, ".")
	if len(ca) != caDigits || len(secret) != secretLength {
		return Token{}, ErrToken
	}
	return Token{ca: ca, secret: secret}, nil
}

// String returns the text with the secret.
func (t Token) String() string { return t.ca + "." + t.secret }

// CAName names the CA of the node that has made the token.
func (t Token) CAName() string { return t.ca }

// id is public, and stands for the token in the list and in the certificate that it has obtained.
func (t Token) id() string {
	sum := sha256.Sum256([]byte(t.String()))
	return hex.EncodeToString(sum[:20])
}
