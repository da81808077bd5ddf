package bus

import (
	"fmt"
	"maps"
	"time"

	natsd "github.com/nats-io/nats-server/v2/server"

	"github.com/smeshery/smeshery/internal/contract"
)

// keyOverlap is how long a server still accepts a key whose file was replaced. Kubernetes updates the files of a
// Secret in each pod at another time, usually within two minutes.
const keyOverlap = 10 * time.Minute

// admittedKeys has the keys that a directory has had recently. The zero value is ready for use.
type admittedKeys struct{ byPublicKey map[string]admittedKey }

type admittedKey struct {
	account  contract.Account
	lastSeen time.Time
}

// read reads the directory, and returns the users that the server admits now.
func (a *admittedKeys) read(dir string, now time.Time) ([]*natsd.NkeyUser, error) {
	keys, err := readExistingKeys(dir)
	if err != nil {
		return nil, err
	}
	if len(keys) == 0 { // a server without accounts would admit everybody
		return nil, fmt.Errorf("%s has no keys; expected the files of `smeshery config generate nats-accounts`", dir)
	}
	if a.byPublicKey == nil {
		a.byPublicKey = make(map[string]admittedKey)
	}
	for service, pair := range keys {
		public, err := pair.PublicKey()
		if err != nil {
			return nil, fmt.Errorf("key of %s: %w", service, err)
		}
		account, _ := contract.AccountOf(service) // only the files of accounts were read
		a.byPublicKey[public] = admittedKey{account, now}
	}
	maps.DeleteFunc(a.byPublicKey, func(_ string, key admittedKey) bool { return now.Sub(key.lastSeen) > keyOverlap })
	var users []*natsd.NkeyUser
	for public, key := range a.byPublicKey {
		users = append(users, userOf(key.account, public))
	}
	return users, nil
}
