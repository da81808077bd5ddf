package backup

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"filippo.io/age"

	"github.com/smeshery/smeshery/internal/platform/textfile"
)

// Errors of keys. None quotes a key, because a recipient may be a private key by mistake.
var (
	ErrRecipient = errors.New("expected age public keys, which start with age1; generate one with age-keygen")
	// ErrPluginKey is returned for the keys of YubiKeys, TPMs and the like.
	ErrPluginKey = errors.New("hardware keys and other plugin keys are not supported, because Smeshery runs no age " +
		"plugins and could not restore the backup; use a key from age-keygen")

	errDamagedKey   = errors.New("the key is mistyped or incomplete")
	errEncryptedKey = errors.New("the key file is encrypted with a passphrase; decrypt it with age -d")
)

// Recipients are the public keys to which a backup is encrypted. Each of their private keys decrypts it.
type Recipients []string

// Check returns why nothing can be encrypted to the recipients.
func (r Recipients) Check() error {
	_, err := r.encrypt(nil)
	return err
}

// keys returns the recipients without blanks, empty entries and comments.
func (r Recipients) keys() (keys Recipients) {
	for line := range strings.Lines(strings.Join(r, "\n")) {
		text, _, _ := strings.Cut(line, "#")
		keys = append(keys, strings.Fields(strings.ReplaceAll(text, ",", " "))...)
	}
	return keys
}

func (r Recipients) parse() (all []age.Recipient, _ error) {
	for i, key := range r.keys() {
		parsed, err := age.ParseRecipients(strings.NewReader(key))
		if err != nil {
			return nil, fmt.Errorf("recipient %d: %w", i+1, recipientError(key))
		}
		all = append(all, parsed...)
	}
	if len(all) == 0 {
		return nil, ErrRecipient
	}
	return all, nil
}

// pluginRecipient matches age1NAME1DATA. The data of a native key has no 1, and 58 characters.
var pluginRecipient = regexp.MustCompile(`^age1[a-z][a-z0-9+._-]{0,15}1[02-9ac-hj-np-z]{58,}$`)

func recipientError(key string) error {
	switch {
	case pluginRecipient.MatchString(key) && !strings.HasPrefix(key, "age1pq1"):
		return ErrPluginKey
	case strings.HasPrefix(key, "age1"):
		return errDamagedKey
	}
	return ErrRecipient
}

// ReadKeys reads a file with private keys, as age-keygen writes it.
func ReadKeys(path string) (keys []age.Identity, _ error) {
	text, err := textfile.Read(path, textfile.Small)
	if err != nil {
		return nil, err
	}
	for i, line := range strings.Split(string(text), "\n") {
		key, _, _ := strings.Cut(line, "#")
		// Bech32 has no case, so a key that is typed from paper may be in lower case.
		if key = strings.ToUpper(strings.Join(strings.Fields(key), "")); key == "" {
			continue
		}
		parsed, err := age.ParseIdentities(strings.NewReader(key))
		if err != nil {
			return nil, fmt.Errorf("%s: line %d: %w", path, i+1, privateKeyError(key))
		}
		keys = append(keys, parsed...)
	}
	if len(keys) == 0 {
		return nil, fmt.Errorf("%s has no private key", path)
	}
	return keys, nil
}

func privateKeyError(key string) error {
	switch {
	case strings.HasPrefix(key, "AGE-SECRET-KEY-"):
		return errDamagedKey
	case strings.HasPrefix(key, "AGE-PLUGIN-"):
		return ErrPluginKey
	case strings.HasPrefix(key, "-----BEGINAGE"):
		return errEncryptedKey
	case strings.HasPrefix(key, "AGE1"):
		return errors.New("this is a public key; expected the private key, which begins with AGE-SECRET-KEY-")
	}
	return errors.New("expected a private key, which begins with AGE-SECRET-KEY-, or a comment after #")
}
