package walletcmd

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/pkg/wallet"
)

func walletCreate(ui *terminal.UI) *cobra.Command {
	f := newWalletFlags("create [N] [flags]", "create a wallet with N accounts",
		`Creates a wallet file with N accounts (default 1), in smcli's format. The mnemonic is generated, or
read from --words-file. Write the mnemonic down: you need it to restore the accounts.`)
	f.set.Lookup("file").Usage = "new wallet `file`; default is one in ~/.spacemesh"
	words := f.set.String("words-file", "", "`file` with the mnemonic of a wallet to restore")
	show := f.set.Bool("show-words", false, "print the mnemonic of the new wallet")
	f.json = command.JSONFlag(f.set)
	return command.WithArgs(f.command, 0, 1, func(_ context.Context, args []string) error {
		count, err := parseAccountCount(args)
		if err != nil {
			return err
		}
		path, err := newWalletPath(f)
		if err != nil {
			return err
		}
		secrets, err := newSecrets(*words, count)
		if err != nil {
			return err
		}
		password, err := newPassword(ui, f)
		if err != nil {
			return err
		}
		if err := datadir.SaveWallet(path, &secrets, password, time.Now(), rand.Reader); err != nil {
			return err
		}
		return f.printCreated(ui, path, &secrets, *show)
	})
}

// printCreated prints public keys and no addresses, because a new wallet does not belong to one network.
func (f *walletFlags) printCreated(ui *terminal.UI, path string, secrets *wallet.Secrets, showWords bool) error {
	if !*f.json {
		fmt.Fprintln(ui.Stdout, path)
		if showWords {
			fmt.Fprintln(ui.Stdout, secrets.Mnemonic)
		}
		return nil
	}
	keys := []string{}
	for i := range secrets.Accounts {
		keys = append(keys, secrets.Accounts[i].PublicKey)
	}
	result := terminal.Object{"file": path, "public_keys": keys}
	if showWords {
		result["mnemonic"] = secrets.Mnemonic
	}
	return ui.PrintJSON(result)
}

func parseAccountCount(args []string) (int, error) {
	if len(args) == 0 {
		return 1, nil
	}
	count, err := strconv.Atoi(args[0])
	inRange := count >= 0 && count <= wallet.MaxAccounts
	if err != nil || !inRange {
		return 0, command.Usagef("%q, expected a number of accounts from 0 to %d", args[0], wallet.MaxAccounts)
	}
	return count, nil
}

// newSecrets derives accounts from the mnemonic in a file, or from a new mnemonic if there is no file.
func newSecrets(wordsFile string, accounts int) (wallet.Secrets, error) {
	if wordsFile == "" {
		return datadir.NewWallet(accounts, time.Now(), rand.Reader)
	}
	raw, err := textfile.Read(wordsFile, textfile.Small)
	if err != nil {
		return wallet.Secrets{}, err
	}
	mnemonic, err := wallet.ParseMnemonic(string(raw))
	if err != nil {
		return wallet.Secrets{}, fmt.Errorf("%s: %w", wordsFile, err)
	}
	return wallet.Derive(mnemonic, accounts, time.Now())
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
		return readNewPassword(*f.password)
	}
	password, err := ui.AskHidden("password for the new wallet (may be empty): ")
	if err != nil || password == "" {
		return password, err
	}
	again, err := ui.AskHidden("again: ")
	if err == nil && again != password {
		err = errors.New("the passwords do not match")
	}
	return password, err
}
