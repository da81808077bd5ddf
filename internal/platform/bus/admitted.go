package bus

import (
	"fmt"
	"maps"
	"slices"

	natsd "github.com/nats-io/nats-server/v2/server"

	"github.com/smeshery/smeshery/internal/contract"
)

// admittedUsers returns a user for each key of a service in the directories. Several of them may have the same key.
func admittedUsers(dirs []string) ([]*natsd.NkeyUser, error) {
	byPublicKey := make(map[string]*natsd.NkeyUser)
	for _, dir := range dirs {
		keys, err := readExistingKeys(dir)
		if err != nil {
			return nil, err
		}
		if len(keys) == 0 { // a server without accounts would admit everybody
			return nil, fmt.Errorf("%s has no keys; expected the files from `smeshery config generate nats-accounts`",
				dir)
		}
		for service, pair := range keys {
			public, err := pair.PublicKey()
			if err != nil {
				return nil, fmt.Errorf("key of %s: %w", service, err)
			}
			account, _ := contract.AccountOf(service) // only the files of accounts were read
			byPublicKey[public] = userOf(account, public)
		}
	}
	return slices.Collect(maps.Values(byPublicKey)), nil
}
