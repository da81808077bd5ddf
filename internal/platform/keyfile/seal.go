package keyfile

import (
	"crypto/ecdh"
	"crypto/hpke"
	"fmt"

	"github.com/smeshery/smeshery/pkg/signing"
)

const sealInfo = "smeshery key file"

// Recipient opens keys that were sealed for it (RFC 9180), so that no server or log between two
// processes has them.
type Recipient struct{ private hpke.PrivateKey }

// NewRecipient returns one with a new key pair, which is never stored.
func NewRecipient() (Recipient, error) {
	private, err := hpke.DHKEM(ecdh.X25519()).GenerateKey()
	return Recipient{private}, err
}

// Public returns the recipient for Seal.
func (r Recipient) Public() []byte { return r.private.PublicKey().Bytes() }

// Open returns the key of Seal.
func (r Recipient) Open(sealed []byte) (signing.Key, error) {
	content, err := hpke.Open(r.private, hpke.HKDFSHA256(), hpke.AES256GCM(), []byte(sealInfo), sealed)
	if err != nil {
		return signing.Key{}, fmt.Errorf("open sealed key: %w", err)
	}
	return Parse(content)
}

// Seal encrypts a key for a recipient.
func Seal(key signing.Key, recipient []byte) ([]byte, error) {
	public, err := hpke.DHKEM(ecdh.X25519()).NewPublicKey(recipient)
	if err != nil {
		return nil, fmt.Errorf("seal key: %w", err)
	}
	return hpke.Seal(public, hpke.HKDFSHA256(), hpke.AES256GCM(), []byte(sealInfo), Format(key))
}
