package datadir

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/pkg/wallet"
)

// NewWallet generates the secrets of a wallet with n accounts.
func NewWallet(n int, now time.Time, random io.Reader) (wallet.Secrets, error) {
	var entropy [wallet.EntropySize]byte
	if _, err := io.ReadFull(random, entropy[:]); err != nil {
		return wallet.Secrets{}, err
	}
	words, err := wallet.Mnemonic(entropy[:])
	if err != nil {
		return wallet.Secrets{}, err
	}
	return wallet.Derive(words, n, now)
}

// SaveWallet creates a wallet file that only its owner can read. It never overwrites a file:
// the error is fs.ErrExist then.
func SaveWallet(path string, s *wallet.Secrets, password string, now time.Time, random io.Reader) error {
	var salt [wallet.SaltSize]byte
	var iv [wallet.IVSize]byte
	for _, b := range [][]byte{salt[:], iv[:]} {
		if _, err := io.ReadFull(random, b); err != nil {
			return err
		}
	}
	meta := wallet.Meta{DisplayName: "Main Wallet", Created: now.UTC().Format(wallet.CreatedLayout)}
	file, err := wallet.Seal(meta, s, password, salt, iv)
	if err != nil {
		return err
	}
	raw, err := wallet.Format(file)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return atomicfile.Create(path, raw, 0o600)
}

// ReadWallet reads a wallet file.
func ReadWallet(path string) (wallet.File, error) {
	text, err := textfile.Read(path, textfile.Small)
	if err != nil {
		return wallet.File{}, err
	}
	file, err := wallet.Parse(text)
	if err != nil {
		return file, fmt.Errorf("%s is not a wallet: %w", path, textfile.WithLine(text, err))
	}
	return file, nil
}

// OpenWallet reads and decrypts a wallet file.
func OpenWallet(path, password string) (wallet.Secrets, error) {
	file, err := ReadWallet(path)
	if err != nil {
		return wallet.Secrets{}, err
	}
	return wallet.Open(&file, password)
}
