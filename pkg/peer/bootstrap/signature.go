package bootstrap

import (
	"cmp"
	"crypto/ed25519"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/smeshery/smeshery/pkg/wire"
)

// keyPrefix begins the last element of a URL that names a key. It cannot be a query or a fragment, because nodes append
// the name of a document.
const keyPrefix = "/ed25519-"

// ErrSignature is returned by Document.Verify.
var ErrSignature = errors.New("document is not signed with the key that bootstrap-url names")

// WithKey returns the URL of a server whose documents must be signed with a key.
func WithKey(base string, key ed25519.PublicKey) string {
	return base + keyPrefix + hex.EncodeToString(key)
}

// KeyOf returns the key that a URL names; nil if it names none.
func KeyOf(url string) (ed25519.PublicKey, error) {
	at := strings.LastIndex(url, keyPrefix)
	if at < 0 || strings.HasSuffix(url[:at], ":/") { // the latter is a host name
		return nil, nil
	}
	key, err := hex.DecodeString(strings.TrimSuffix(url[at+len(keyPrefix):], "/"))
	if err != nil || len(key) != ed25519.PublicKeySize {
		return nil, fmt.Errorf("expected 64 hex digits after %s, and nothing else", keyPrefix)
	}
	return key, nil
}

// signed returns what a signature covers. Under another name, a true document would hide the one that nodes need.
func signed(name string, epoch wire.EpochID, beacon wire.Beacon, set wire.Hash32) []byte {
	return fmt.Appendf(nil, "smeshery bootstrap document %s %d %x %x", name, uint32(epoch), beacon[:], set[:])
}

// signatureIn returns nil for a member that is missing or malformed, because the schema allows any other members.
func signatureIn(raw []byte) []byte {
	var d struct {
		Signature string `json:"signature"`
	}
	_ = json.Unmarshal(raw, &d)
	signature, _ := hex.DecodeString(d.Signature)
	return signature
}

// Verify returns ErrSignature unless the key has signed the document under the name by which it was requested.
func (d *Document) Verify(key ed25519.PublicKey, name string) error {
	if !ed25519.Verify(key, signed(name, d.Epoch, d.Beacon, d.Hash()), d.signature) {
		return ErrSignature
	}
	return nil
}

// DeriveBeacon returns the beacon of an epoch, which is never zero. All servers with the key agree on it without
// reaching each other, and nobody else can predict it.
func DeriveBeacon(key ed25519.PrivateKey, epoch wire.EpochID) wire.Beacon {
	mac := hmac.New(sha256.New, key.Seed())
	fmt.Fprintf(mac, "smeshery beacon %d", uint32(epoch))
	return cmp.Or(wire.Beacon(mac.Sum(nil)), wire.Beacon{1})
}
