package keyfile

import (
	"crypto/ecdh"
	"crypto/hpke"
	"encoding/json"
	"fmt"
)

// Recipient receives copies of key files from a process with the same TransferSecret (docs/design/signing.md). They are
// encrypted with that secret, and also for the Recipient, so that they cannot be decrypted once its process has ended.
type Recipient struct{ key hpke.PrivateKey }

// NewRecipient returns a Recipient with a random key.
func NewRecipient() (Recipient, error) {
	key, err := hpke.DHKEM(ecdh.X25519()).GenerateKey()
	return Recipient{key}, err
}

// Public returns the argument for SealCopies.
func (r Recipient) Public() []byte { return r.key.PublicKey().Bytes() }

// SealCopies encrypts key files for a Recipient.
func (t TransferSecret) SealCopies(recipient []byte, files []Identity) ([]byte, error) {
	aead, err := t.cipher()
	if err != nil {
		return nil, err
	}
	public, err := hpke.DHKEM(ecdh.X25519()).NewPublicKey(recipient)
	if err != nil {
		return nil, err
	}
	byName := make(map[string][]byte, len(files))
	for _, f := range files {
		byName[f.Name] = Format(f.Key)
	}
	content, _ := json.Marshal(byName) // a map of bytes is always valid
	return hpke.Seal(public, hpke.HKDFSHA256(), hpke.AES256GCM(), nil, aead.Seal(nil, nil, content, recipient))
}

// Open returns the files of SealCopies.
func (r Recipient) Open(t TransferSecret, sealed []byte) (files []Identity, err error) {
	aead, err := t.cipher()
	if err != nil {
		return nil, err
	}
	content, err := hpke.Open(r.key, hpke.HKDFSHA256(), hpke.AES256GCM(), nil, sealed)
	if err == nil {
		content, err = aead.Open(nil, nil, content, r.Public())
	}
	if err != nil {
		return nil, fmt.Errorf("the keys were sealed with a different key-transfer-secret-file: %w", err)
	}
	var byName map[string][]byte
	if err := json.Unmarshal(content, &byName); err != nil {
		return nil, err
	}
	for name, content := range byName {
		key, err := Parse(content)
		if err != nil {
			return nil, fmt.Errorf("copy of %s: %w", name, err)
		}
		files = append(files, Identity{Name: name, Key: key})
	}
	return files, nil
}
