package cli

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wallet"
)

func walletCommand(e *env) *cobra.Command {
	return e.parent("wallet", "manage accounts and send coins", "",
		walletCreate(e), walletShow(e), walletAddress(e), walletBalance(e), walletSpawn(e), walletSend(e),
		walletDrain(e))
}

// walletFlags are the flags that wallet commands share.
type walletFlags struct {
	command             *cobra.Command
	set                 *pflag.FlagSet
	file, dir, password *string
	hrp, api            *string
	account             *uint
	full, private       *bool
	parent              *bool
	gasPrice            *uint64
	wait, json          *bool
	timeout             *time.Duration
}

func newWalletFlags(use, summary, text string) *walletFlags {
	c := &cobra.Command{Use: use, Short: summary, Long: text}
	fs := c.Flags()
	return &walletFlags{
		command: c, set: fs, dir: dataDirFlag(fs),
		file: fs.String("file", "", "wallet `file`, in smcli's format; default is that of the node"),
		password: fs.String("password-file", "",
			"`file` with the password in its first line; default is to ask on the terminal"),
	}
}

// namesNode reports whether a flag selects a data directory.
func (f *walletFlags) namesNode() bool { return f.set.Changed("data-dir") || f.set.Changed("config") }

// path returns the path of the wallet that the flags select.
func (f *walletFlags) path() (string, error) {
	if *f.file != "" {
		return *f.file, nil
	}
	err := findDataDir(f.set)
	return filepath.Join(*f.dir, datadir.WalletFile), err
}

// open opens the wallet. It asks for the password unless that is empty or in a file.
func (f *walletFlags) open(e *env) (wallet.Secrets, error) {
	path, err := f.path()
	if err != nil {
		return wallet.Secrets{}, err
	}
	raw, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return wallet.Secrets{}, fmt.Errorf("wallet %s not found; select one with --file or --data-dir, "+
			"or create one with smeshery wallet create", path)
	}
	if err != nil {
		return wallet.Secrets{}, err
	}
	file, err := wallet.Parse(raw)
	if err != nil {
		return wallet.Secrets{}, fmt.Errorf("%s is not a wallet: %w", path, err)
	}
	if file.Weak() {
		fmt.Fprintf(e.stderr, "warning: the key derivation of %s is weak, so its password is easy to guess\n", path)
	}
	if *f.password != "" {
		password, err := firstLine(*f.password)
		if err != nil {
			return wallet.Secrets{}, err
		}
		return decrypt(path, &file, password)
	}
	if s, err := wallet.Open(&file, ""); err == nil {
		return s, nil
	}
	password, err := askHidden(e, "password of "+path+": ")
	if err != nil {
		return wallet.Secrets{}, err
	}
	return decrypt(path, &file, password)
}

func decrypt(path string, file *wallet.File, password string) (wallet.Secrets, error) {
	s, err := wallet.Open(file, password)
	if errors.Is(err, wallet.ErrPassword) {
		return s, fmt.Errorf("wrong password for %s, or the file is damaged", path)
	}
	if err != nil {
		return s, fmt.Errorf("%s: %w", path, err)
	}
	return s, nil
}

func firstLine(path string) (string, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	line, _, _ := strings.Cut(string(raw), "\n")
	return strings.TrimSuffix(line, "\r"), nil
}

func walletCreate(e *env) *cobra.Command {
	f := newWalletFlags("create [N] [flags]", "create a wallet with N accounts",
		`Creates a wallet file with N accounts (default 1), in smcli's format. Its mnemonic is new,
or that of --words-file. Write the mnemonic down: it restores the accounts.`)
	f.set.Lookup("file").Usage = "new wallet `file`; default is one in ~/.spacemesh"
	words := f.set.String("words-file", "", "`file` with the mnemonic of a wallet to restore")
	show := f.set.Bool("show-words", false, "print the mnemonic of the new wallet")
	return withArgs(f.command, 0, 1, func(_ context.Context, args []string) error {
		n := 1
		var err error
		if len(args) == 1 {
			if n, err = strconv.Atoi(args[0]); err != nil || n < 0 || n > wallet.MaxAccounts {
				return usagef("%q, expected a number of accounts from 0 to %d",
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
		password, err := newPassword(e, f)
		if err != nil {
			return err
		}
		if err := datadir.SaveWallet(path, &s, password, time.Now(), rand.Reader); err != nil {
			return err
		}
		fmt.Fprintln(e.stdout, path)
		if *show {
			fmt.Fprintln(e.stdout, s.Mnemonic)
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
			return "", usagef("--file is required without a home directory: %w", err)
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

func newPassword(e *env, f *walletFlags) (string, error) {
	if *f.password != "" {
		return firstLine(*f.password)
	}
	password, err := askHidden(e, "password of the new wallet (may be empty): ")
	if err != nil || password == "" {
		return password, err
	}
	again, err := askHidden(e, "again: ")
	if err == nil && again != password {
		err = errors.New("the two passwords differ")
	}
	return password, err
}

func walletShow(e *env) *cobra.Command {
	f := newWalletFlags("show [flags]", "list the accounts of a wallet", "Lists the accounts of a wallet.")
	f.hrp = f.set.String("hrp", "", "`prefix` of addresses; default is that of --data-dir's network, or sm")
	f.full = f.set.Bool("full", false, "do not shorten keys")
	f.private = f.set.Bool("private", false, "show private keys and the mnemonic, too")
	f.parent = f.set.Bool("parent", false, "show the master key, too")
	f.json = jsonFlag(f.set)
	return withRun(f.command, func(context.Context) error {
		s, err := f.open(e)
		if err != nil {
			return err
		}
		keys := []object{}
		if *f.parent && s.Master != nil {
			keys = append(keys, f.describe(e, "N/A", s.Master))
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
			keys = append(keys, f.describe(e, address.Text(hrp, a), &s.Accounts[i]))
		}
		return f.printKeys(e, keys, s.Mnemonic)
	})
}

func (f *walletFlags) describe(e *env, account string, k *wallet.KeyPair) object {
	short := func(key string) string {
		if *f.full || *f.json || e.wide || len(key) <= 20 {
			return key
		}
		return key[:20] + "…"
	}
	out := object{
		"address": account, "public_key": short(k.PublicKey), "path": k.Path, "name": k.DisplayName,
		"created": k.Created,
	}
	if *f.private {
		out["private_key"] = short(k.SecretKey)
	}
	return out
}

func (f *walletFlags) printKeys(e *env, keys []object, mnemonic string) error {
	columns := []string{"address", "public_key", "path", "name", "created"}
	all := object{"accounts": keys}
	if *f.private {
		columns = slices.Insert(columns, 2, "private_key")
		all["mnemonic"] = mnemonic
	}
	if *f.json {
		return printJSON(e, all)
	}
	table := e.table()
	fmt.Fprintln(table, strings.ReplaceAll(strings.Join(columns, "\t"), "_", " "))
	for _, k := range keys {
		printRow(table, store.Column(columns, func(name *string) any { return k[*name] })...)
	}
	if *f.private {
		fmt.Fprintf(table, "\n%s\n", mnemonic)
	}
	return table.Flush()
}

// prefix returns the address prefix for commands that do not ask a node.
func (f *walletFlags) prefix() (string, error) {
	if *f.hrp != "" || *f.file != "" && !f.namesNode() {
		return cmp.Or(*f.hrp, "sm"), nil
	}
	if err := findDataDir(f.set); err != nil {
		return "", err
	}
	return cmp.Or(datadir.HRP(*f.dir), "sm"), nil
}

func walletAddress(e *env) *cobra.Command {
	f := newWalletFlags("address [flags]", "print the address of an account", "Prints the address of an account.")
	f.hrp = f.set.String("hrp", "", "`prefix` of addresses; default is that of --data-dir's network, or sm")
	f.json = jsonFlag(f.set)
	f.withAccount()
	return withRun(f.command, func(context.Context) error {
		k, err := f.pair(e)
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
			return printJSON(e, object{"address": address.Text(hrp, a)})
		}
		fmt.Fprintln(e.stdout, address.Text(hrp, a))
		return nil
	})
}

// pair returns the account of --account.
func (f *walletFlags) pair(e *env) (*wallet.KeyPair, error) {
	s, err := f.open(e)
	if err != nil {
		return nil, err
	}
	if *f.account >= uint(len(s.Accounts)) {
		return nil, fmt.Errorf("--account %d: the wallet has %d accounts, starting with 0", *f.account, len(s.Accounts))
	}
	return &s.Accounts[*f.account], nil
}
