package enrollment

import (
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/mtls"
)

// ErrToken means that a text is no token.
var ErrToken = errors.New(`expected the token that "smeshery worker invite" has printed`)

// The lengths of the parts of a token. Each has at least 128 bits.
const (
	authorityDigits = 32
	secretLength    = 26
)

// Token is an invitation. Its text is AUTHORITY.SECRET.
type Token struct {
	// authority is the beginning of the fingerprint of the node's authority.
	authority, secret string
}

func newToken(authority *x509.Certificate) Token {
	return Token{authority: mtls.Fingerprint(authority)[:authorityDigits], secret: rand.Text()[:secretLength]}
}

// ParseToken is the inverse of Token.String.
func ParseToken(text string) (Token, error) {
	authority, secret, _ := strings.Cut(text, ".")
	if len(authority) != authorityDigits || len(secret) != secretLength {
		return Token{}, ErrToken
	}
	return Token{authority: authority, secret: secret}, nil
}

// String returns the text with the secret.
func (t Token) String() string { return t.authority + "." + t.secret }

// Names reports whether a certificate is the authority of the node that has made the token.
func (t Token) Names(authority *x509.Certificate) bool {
	return mtls.Fingerprint(authority)[:authorityDigits] == t.authority
}

// id is public, and stands for the token in the list and in the certificate that it has obtained.
func (t Token) id() string {
	sum := sha256.Sum256([]byte(t.String()))
	return hex.EncodeToString(sum[:20])
}
