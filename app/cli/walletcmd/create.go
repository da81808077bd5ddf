package walletcmd

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/pkg/wallet"
)

func walletCreate(ui *terminal.UI) *cobra.Command {
	f := newWalletFlags("create [N] [flags]", "create a wallet with N accounts",
		`Creates a wallet file with N accounts (default 1), in smcli's format. Its mnemonic is new,
or comes from --words-file. Write the mnemonic down: it restores the accounts.`)
	f.set.Lookup("file").Usage = "new wallet `file`; default is one in ~/.spacemesh"
	words := f.set.String("words-file", "", "`file` with the mnemonic of a wallet to restore")
	show := f.set.Bool("show-words", false, "print the mnemonic of the new wallet")
	return command.WithArgs(f.command, 0, 1, func(_ context.Context, args []string) error {
		n := 1
		var err error
		if len(args) == 1 {
			if n, err = strconv.Atoi(args[0]); err != nil || n < 0 || n > wallet.MaxAccounts {
				return command.Usagef("%q, expected a number of accounts from 0 to %d",
					args[0], wallet.MaxAccounts)
			}
		}
		path, err := newWalletPath(f)
		if err != nil {
			return err
		}
		var s wallet.Secrets
		if *words != "" {
			var raw []byte
			if raw, err = os.ReadFile(*words); err == nil {
				s, err = restoreWallet(string(raw), n)
			}
		} else {
			s, err = datadir.NewWallet(n, time.Now(), rand.Reader)
		}
		if err != nil {
			return err
		}
		password, err := newPassword(ui, f)
		if err != nil {
			return err
		}
		if err := datadir.SaveWallet(path, &s, password, time.Now(), rand.Reader); err != nil {
			return err
		}
		fmt.Fprintln(ui.Stdout, path)
		if *show {
			fmt.Fprintln(ui.Stdout, s.Mnemonic)
		}
		return nil
	})
}

// restoreWallet derives n accounts from words with any white space. BIP 39 hashes them with single spaces.
func restoreWallet(words string, n int) (wallet.Secrets, error) {
	return wallet.Derive(strings.Join(strings.Fields(strings.TrimPrefix(words, "\ufeff")), " "), n, time.Now())
}

// newWalletPath returns the path of a new wallet, by default in smcli's directory.
func newWalletPath(f *walletFlags) (string, error) {
	if *f.file == "" && !f.namesNode() {
		home, err := os.UserHomeDir()
		if err != nil {
			return "", command.Usagef("--file is required without a home directory: %w", err)
		}
		*f.file = filepath.Join(home, ".spacemesh", "wallet_"+time.Now().UTC().Format(wallet.CreatedLayout)+".json")
	}
	path, err := f.path()
	if err != nil {
		return "", err
	}
	if _, err := os.Lstat(path); err == nil {
		return "", fmt.Errorf("%s already exists; wallets are never overwritten", path)
	}
	return path, nil
}

func newPassword(ui *terminal.UI, f *walletFlags) (string, error) {
	if *f.password != "" {
		return firstLine(*f.password)
	}
	password, err := ui.AskHidden("password of the new wallet (may be empty): ")
	if err != nil || password == "" {
		return password, err
	}
	again, err := ui.AskHidden("again: ")
	if err == nil && again != password {
		err = errors.New("the two passwords differ")
	}
	return password, err
}
