package cli

import (
	"context"
	"encoding/hex"
	"fmt"
	"io"
	"math"
	"math/big"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/coins"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// callTimeout is for all calls except waiting for a layer.
const callTimeout = 30 * time.Second

func (f *walletFlags) withAPI() *walletFlags {
	f.api = f.set.String("api", "", "`address` of a node's public API; default is the socket in --data-dir")
	f.json = jsonFlag(f.set)
	return f
}

func (f *walletFlags) withAccount() *walletFlags {
	f.account = f.set.Uint("account", 0, "`number` of the account, starting with 0")
	return f
}

func (f *walletFlags) withTransaction() *walletFlags {
	f.gasPrice = f.set.Uint64("gas-price", 1, "`smidge` per unit of gas")
	f.wait = f.set.Bool("wait", true, "wait until the transaction is executed, and print its result")
	f.timeout = f.set.Duration("timeout", 30*time.Minute, "maximum `time` to wait, which should be several layers")
	return f.withAPI()
}

// dial connects to --api, or to the node of the data directory.
func (f *walletFlags) dial(ctx context.Context) (*coins.Client, error) {
	if *f.api != "" {
		return coins.Dial(ctx, *f.api)
	}
	_, conn, err := (&nodeClient{set: f.set, dir: f.dir}).dialSocket(ctx)
	if err != nil {
		return nil, err
	}
	return coins.New(ctx, conn, *f.dir)
}

func walletBalance(e *env) *cobra.Command {
	f := newWalletFlags("balance [ADDRESS...] [flags]", "show balances",
		"Shows the balances of the wallet's accounts, or of other addresses, as reported by a node.").withAPI()
	return withArgs(f.command, 0, many, func(ctx context.Context, args []string) error {
		calling, cancel := context.WithTimeout(ctx, callTimeout)
		defer cancel()
		node, err := f.dial(calling)
		if err != nil {
			return err
		}
		defer node.Close()
		addresses, err := f.addresses(e, node.HRP, args)
		if err != nil {
			return err
		}
		table := e.table()
		all := []object{}
		fmt.Fprintln(table, "address\tbalance\tprojected\tspawned")
		for _, a := range addresses {
			account, err := node.Account(calling, a)
			if err != nil {
				return err
			}
			spawned := "no"
			if account.Spawned {
				spawned = "yes"
			}
			fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", address.Text(node.HRP, a), rewards.Coins(account.Balance),
				rewards.Coins(account.Pending), spawned)
			all = append(all, object{ // amounts are strings, because many parsers round large numbers
				"address": address.Text(node.HRP, a), "balance": fmt.Sprint(account.Balance),
				"projected": fmt.Sprint(account.Pending), "spawned": account.Spawned,
			})
		}
		if *f.json {
			return printJSON(e, all)
		}
		return table.Flush()
	})
}

// addresses returns the addresses of the arguments, or of the wallet's accounts.
func (f *walletFlags) addresses(e *env, hrp string, args []string) (out []wire.Address, err error) {
	for _, text := range args {
		a, err := address.Parse(hrp, text)
		if err != nil {
			return nil, usagef("%s: %w", text, err)
		}
		out = append(out, a)
	}
	if len(out) > 0 {
		return out, nil
	}
	s, err := f.open(e)
	if err != nil {
		return nil, err
	}
	for i := range s.Accounts {
		a, err := s.Accounts[i].Address()
		if err != nil {
			return nil, err
		}
		out = append(out, a)
	}
	return out, nil
}

func walletSpawn(e *env) *cobra.Command {
	f := newWalletFlags("spawn [flags]", "spawn an account, so that it can send",
		`Spawns an account: it publishes the public key, which is required before the account can
send coins. The account needs coins for the fee. Receiving needs no spawn.`).withAccount().withTransaction()
	return withRun(f.command, func(ctx context.Context) error {
		return f.transact(ctx, e,
			func(ctx context.Context, node *coins.Client, key signing.WalletKey) (wire.TransactionID, error) {
				return node.Spawn(ctx, key, *f.gasPrice)
			})
	})
}

func walletSend(e *env) *cobra.Command {
	f := newWalletFlags("send TO AMOUNT [flags]", "send coins",
		`Sends coins to an address. AMOUNT is in smidge, or in SMH with that suffix: 1500000
or 1.5SMH; 1 SMH is 1000000000 smidge.`).withAccount().withTransaction()
	return withArgs(f.command, 2, 2, func(ctx context.Context, args []string) error {
		amount, err := parseAmount(args[1])
		if err != nil {
			return usagef("%w", err)
		}
		return f.transact(ctx, e,
			func(ctx context.Context, node *coins.Client, key signing.WalletKey) (wire.TransactionID, error) {
				to, err := address.Parse(node.HRP, args[0])
				if err != nil {
					return wire.TransactionID{}, fmt.Errorf("%s: %w", args[0], err)
				}
				return node.Send(ctx, key, to, amount, *f.gasPrice)
			})
	})
}

// transact calls send, and prints the transaction's id and, with --wait, its result.
func (f *walletFlags) transact(
	ctx context.Context, e *env, send func(
		context.Context, *coins.Client, signing.WalletKey,
	) (wire.TransactionID, error),
) error {
	pair, err := f.pair(e)
	if err != nil {
		return err
	}
	key, err := pair.Key()
	if err != nil {
		return err
	}
	calling, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	node, err := f.dial(calling)
	if err != nil {
		return err
	}
	defer node.Close()
	id, err := send(calling, node, key)
	if err != nil {
		return err
	}
	return f.report(ctx, e, node, id, *f.wait)
}

// messages returns where text goes, so that it is not mixed with JSON.
func (f *walletFlags) messages(e *env) io.Writer {
	if *f.json {
		return e.stderr
	}
	return e.stdout
}

// report prints the id of a submitted transaction and, if it is to wait, its result.
func (f *walletFlags) report(ctx context.Context, e *env, node *coins.Client, id wire.TransactionID, wait bool) error {
	text := f.messages(e)
	out := object{"id": hex.EncodeToString(id[:])}
	ok := true
	fmt.Fprintf(text, "transaction %x\n", id[:])
	if wait {
		waiting, stop := context.WithTimeout(ctx, *f.timeout)
		defer stop()
		r, err := node.Wait(waiting, id)
		if err != nil {
			return err
		}
		out["result"] = object{"success": r.Success, "message": r.Message, "layer": r.Layer, "fee": fmt.Sprint(r.Fee)}
		if ok = r.Success; ok {
			fmt.Fprintf(text, "executed in layer %d, fee %s\n", r.Layer, rewards.Coins(r.Fee))
		} else {
			fmt.Fprintf(text, "failed in layer %d: %s; fee %s\n", r.Layer, r.Message, rewards.Coins(r.Fee))
		}
	}
	if *f.json {
		return verdict(ok, printJSON(e, out))
	}
	return verdict(ok, nil)
}

// parseAmount parses an amount in smidge, or in SMH with that suffix.
func parseAmount(text string) (uint64, error) {
	fail := fmt.Errorf("%q, expected an amount such as 1500000 or 1.5SMH", text)
	if len(text) > 40 {
		return 0, fail
	}
	number, ok := strings.CutSuffix(strings.ToLower(text), "smh")
	if !ok {
		n, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			return 0, fail
		}
		return n, nil
	}
	number = strings.TrimSpace(number)
	if strings.Trim(number, "0123456789.") != "" {
		return 0, fail
	}
	r, ok := new(big.Rat).SetString(number)
	if !ok {
		return 0, fail
	}
	r.Mul(r, big.NewRat(1_000_000_000, 1))
	if !r.IsInt() || r.Num().Cmp(new(big.Int).SetUint64(math.MaxUint64)) > 0 {
		return 0, fail
	}
	return r.Num().Uint64(), nil
}
