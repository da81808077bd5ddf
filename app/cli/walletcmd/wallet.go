package walletcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"time"

	"github.com/dustin/go-humanize/english"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/client"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wallet"
)

// New returns the command wallet.
func New(ui *terminal.UI) *cobra.Command {
	return command.Parent(ui, "wallet", "manage accounts and send coins", "",
		walletCreate(ui), walletShow(ui), walletAddress(ui), walletBalance(ui), walletSpawn(ui), walletSend(ui),
		walletPay(ui), walletDrain(ui))
}

// walletFlags are the flags that wallet commands share.
type walletFlags struct {
	command             *cobra.Command
	set                 *pflag.FlagSet
	file, dir, password *string
	hrp, api            *string
	tls                 client.TLS
	account             *uint
	private, yes        *bool
	parent              *bool
	gasPrice            *uint64
	wait, json          *bool
	timeout             *time.Duration
}

func newWalletFlags(use, summary, text string) *walletFlags {
	c := &cobra.Command{Use: use, Short: summary, Long: text}
	fs := c.Flags()
	return &walletFlags{
		command: c, set: fs, dir: nodeconfig.DataDirFlag(fs),
		file: fs.String("file", "", "wallet `file`, in smcli's format; default is the node's wallet"),
		password: fs.String("password-file", "",
			"`file` with the password on its first line; default is to prompt for it"),
	}
}

// namesNode reports whether a flag selects a data directory.
func (f *walletFlags) namesNode() bool {
	return f.set.Changed("data-dir") || len(nodeconfig.Files(f.set)) > 0
}

// path returns the path of the wallet that the flags select.
func (f *walletFlags) path() (string, error) {
	if *f.file != "" {
		return *f.file, nil
	}
	err := nodeconfig.FindDataDir(f.set)
	return filepath.Join(*f.dir, datadir.WalletFile), err
}

// open opens the wallet. It asks for the password unless that is empty or in a file.
func (f *walletFlags) open(ui *terminal.UI) (wallet.Secrets, error) {
	path, err := f.path()
	if err != nil {
		return wallet.Secrets{}, err
	}
	file, err := datadir.ReadWallet(path)
	if errors.Is(err, fs.ErrNotExist) {
		return wallet.Secrets{}, fmt.Errorf("wallet %s not found; select one with --file or --data-dir, "+
			"or create one with smeshery wallet create", path)
	}
	if err != nil {
		return wallet.Secrets{}, err
	}
	if file.Weak() {
		fmt.Fprintf(ui.Stderr, "warning: %s uses weak key derivation, so its password is easy to guess\n", path)
	}
	if *f.password != "" {
		secrets, err := openWithPasswordFile(&file, *f.password)
		return secrets, decryptionError(path, err)
	}
	if s, err := wallet.Open(&file, ""); err == nil {
		return s, nil
	}
	password, err := ui.AskHidden("password of " + path + ": ")
	if err != nil {
		return wallet.Secrets{}, err
	}
	secrets, err := wallet.Open(&file, password)
	return secrets, decryptionError(path, err)
}

func decryptionError(path string, err error) error {
	if errors.Is(err, wallet.ErrPassword) {
		return fmt.Errorf("wrong password for %s, or the file is damaged", path)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

func walletShow(ui *terminal.UI) *cobra.Command {
	f := newWalletFlags("show [flags]", "list a wallet's accounts", "Lists a wallet's accounts.")
	f.hrp = f.set.String("hrp", "", "address `prefix`; default is from --network or --data-dir, or sm")
	f.private = f.set.Bool("private", false, "also show the private keys and the mnemonic")
	f.parent = f.set.Bool("parent", false, "also show the master key")
	f.json = command.JSONFlag(f.set)
	return command.WithRun(f.command, func(context.Context) error {
		s, err := f.open(ui)
		if err != nil {
			return err
		}
		keys := []terminal.Object{}
		if *f.parent && s.Master != nil {
			keys = append(keys, f.describe("N/A", s.Master))
		}
		hrp, err := f.prefix()
		if err != nil {
			return err
		}
		for i := range s.Accounts {
			a, err := s.Accounts[i].Address()
			if err != nil {
				return err
			}
			keys = append(keys, f.describe(address.Text(hrp, a), &s.Accounts[i]))
		}
		return f.printKeys(ui, keys, s.Mnemonic)
	})
}

func (f *walletFlags) describe(account string, k *wallet.KeyPair) terminal.Object {
	out := terminal.Object{
		"address": account, "public_key": k.PublicKey, "path": k.Path, "name": k.DisplayName,
		"created": k.Created,
	}
	if *f.private {
		out["private_key"] = k.SecretKey
	}
	return out
}

func (f *walletFlags) printKeys(ui *terminal.UI, keys []terminal.Object, mnemonic string) error {
	if *f.json {
		all := terminal.Object{"accounts": keys}
		if *f.private {
			all["mnemonic"] = mnemonic
		}
		return ui.PrintJSON(all)
	}
	type wide = terminal.Wide
	const privateKeyColumn = 2
	headers := []any{"address", wide("public key"), wide("path"), "name", wide("created")}
	if *f.private {
		headers = slices.Insert(headers, privateKeyColumn, any(wide("private key")))
	}
	table := ui.Table()
	list := table.List(headers...)
	for _, k := range keys {
		cells := []any{k["address"], k["public_key"], k["path"], k["name"], k["created"]}
		if *f.private {
			cells = slices.Insert(cells, privateKeyColumn, k["private_key"])
		}
		list.Row(cells...)
		list.Remark(fmt.Sprint("public key ", k["public_key"]))
		if *f.private {
			list.Remark(fmt.Sprint("private key ", k["private_key"]))
		}
	}
	if *f.private {
		fmt.Fprintf(table, "\n%s\n", mnemonic)
	}
	return table.Flush()
}

// prefix returns the address prefix for commands that do not ask a node.
func (f *walletFlags) prefix() (string, error) {
	withoutNode := *f.file != "" && !f.namesNode()
	if *f.hrp != "" || withoutNode {
		return cmp.Or(*f.hrp, "sm"), nil
	}
	if files := nodeconfig.Files(f.set); len(files) > 0 && !f.set.Changed("data-dir") {
		cfg, err := nodeconfig.Find(files)
		if err == nil {
			cfg, err = nodeconfig.AsStarted(cfg)
		}
		if err != nil {
			return "", err
		}
		return cfg.Main.NetworkHRP, nil
	}
	if err := nodeconfig.FindDataDir(f.set); err != nil {
		return "", err
	}
	return cmp.Or(datadir.HRP(*f.dir), "sm"), nil
}

func walletAddress(ui *terminal.UI) *cobra.Command {
	f := newWalletFlags("address [flags]", "print an account's address", "Prints an account's address.")
	f.hrp = f.set.String("hrp", "", "address `prefix`; default is from --network or --data-dir, or sm")
	f.json = command.JSONFlag(f.set)
	f.withAccount()
	return command.WithRun(f.command, func(context.Context) error {
		k, err := f.pair(ui)
		if err != nil {
			return err
		}
		a, err := k.Address()
		if err != nil {
			return err
		}
		hrp, err := f.prefix()
		if err != nil {
			return err
		}
		if *f.json {
			return ui.PrintJSON(terminal.Object{"address": address.Text(hrp, a)})
		}
		fmt.Fprintln(ui.Stdout, address.Text(hrp, a))
		return nil
	})
}

// pair returns the account of --account.
func (f *walletFlags) pair(ui *terminal.UI) (*wallet.KeyPair, error) {
	s, err := f.open(ui)
	if err != nil {
		return nil, err
	}
	if *f.account >= uint(len(s.Accounts)) {
		return nil, fmt.Errorf("--account %d: the wallet has %s, numbered from 0",
			*f.account, english.Plural(len(s.Accounts), "account", ""))
	}
	return &s.Accounts[*f.account], nil
}

// key returns the secret key of --account.
func (f *walletFlags) key(ui *terminal.UI) (signing.WalletKey, error) {
	pair, err := f.pair(ui)
	if err != nil {
		return signing.WalletKey{}, err
	}
	return pair.Key()
}
