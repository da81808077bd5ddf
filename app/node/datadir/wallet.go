package datadir

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/pkg/address"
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

// coinbase creates a wallet for a standalone network, if no coinbase is configured or saved. Other nodes get none:
// their identities must wait for a coinbase, and not earn into a wallet that nobody backs up.
func (p *preparation) coinbase() error {
	if _, err := os.Stat(p.In(WalletFile)); err == nil {
		p.Wallet = p.In(WalletFile)
	}
	if p.Config.Smeshing.Coinbase != "" || !p.Config.Main.Standalone {
		return nil
	}
	secrets, err := p.wallet()
	if err != nil {
		return err
	}
	account, err := secrets.Accounts[0].Address()
	if err != nil {
		return err
	}
	p.Config.Smeshing.Coinbase = address.Text(p.Config.Main.NetworkHRP, account)
	return nil
}

// wallet opens the wallet of an interrupted first start, or creates one.
func (p *preparation) wallet() (*wallet.Secrets, error) {
	if p.Wallet != "" {
		s, err := OpenWallet(p.Wallet, "")
		if err == nil && len(s.Accounts) == 0 {
			err = errors.New("wallet has no account")
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w; set the account with --coinbase", p.Wallet, err)
		}
		return &s, nil
	}
	s, err := NewWallet(1, p.now, p.random)
	p.secrets = &s
	p.Wallet = p.In(WalletFile)
	return &s, err
}
