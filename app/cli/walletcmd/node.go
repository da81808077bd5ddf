package walletcmd

import (
	"context"
	"encoding/hex"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/coins"
	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// callTimeout is for all calls except waiting for a layer.
const callTimeout = 30 * time.Second

func (f *walletFlags) withAPI() *walletFlags {
	f.api = f.set.String("api", "", "`address` of a node's public API; default is the socket in --data-dir")
	f.json = command.JSONFlag(f.set)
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
	conn, err := nodeapi.DialSocket(ctx, f.set, f.dir)
	if err != nil {
		return nil, err
	}
	return coins.New(ctx, conn, *f.dir)
}

func walletBalance(ui *terminal.UI) *cobra.Command {
	f := newWalletFlags("balance [ADDRESS...] [flags]", "show balances",
		"Shows the balances of the wallet's accounts, or of other addresses, as reported by a node.").withAPI()
	return command.WithArgs(f.command, 0, command.Many, func(ctx context.Context, args []string) error {
		calling, cancel := context.WithTimeout(ctx, callTimeout)
		defer cancel()
		node, err := f.dial(calling)
		if err != nil {
			return err
		}
		defer node.Close()
		addresses, err := f.addresses(ui, node.HRP, args)
		if err != nil {
			return err
		}
		table := ui.Table()
		all := []terminal.Object{}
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
			all = append(all, terminal.Object{ // amounts are strings, because many parsers round large numbers
				"address": address.Text(node.HRP, a), "balance": fmt.Sprint(account.Balance),
				"projected": fmt.Sprint(account.Pending), "spawned": account.Spawned,
			})
		}
		if *f.json {
			return ui.PrintJSON(all)
		}
		return table.Flush()
	})
}

// addresses returns the addresses of the arguments, or of the wallet's accounts.
func (f *walletFlags) addresses(ui *terminal.UI, hrp string, args []string) (out []wire.Address, err error) {
	for _, text := range args {
		a, err := address.Parse(hrp, text)
		if err != nil {
			return nil, command.Usagef("%s: %w", text, err)
		}
		out = append(out, a)
	}
	if len(out) > 0 {
		return out, nil
	}
	s, err := f.open(ui)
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

func walletSpawn(ui *terminal.UI) *cobra.Command {
	f := newWalletFlags("spawn [flags]", "spawn an account, so that it can send",
		`Spawns an account: it publishes the public key, which is required before the account can
send coins. The account needs coins for the fee. Receiving needs no spawn.`).withAccount().withTransaction()
	return command.WithRun(f.command, func(ctx context.Context) error {
		return f.transact(ctx, ui,
			func(ctx context.Context, node *coins.Client, key signing.WalletKey) (wire.TransactionID, error) {
				return node.Spawn(ctx, key, *f.gasPrice)
			})
	})
}

func walletSend(ui *terminal.UI) *cobra.Command {
	f := newWalletFlags("send TO AMOUNT [flags]", "send coins",
		`Sends coins to an address. AMOUNT is in smidge, or in SMH with that suffix: 1500000
or 1.5SMH; 1 SMH is 1000000000 smidge.`).withAccount().withTransaction()
	return command.WithArgs(f.command, 2, 2, func(ctx context.Context, args []string) error {
		amount, err := coins.ParseAmount(args[1])
		if err != nil {
			return command.Usagef("%w", err)
		}
		return f.transact(ctx, ui,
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
	ctx context.Context, ui *terminal.UI, send func(
		context.Context, *coins.Client, signing.WalletKey,
	) (wire.TransactionID, error),
) error {
	pair, err := f.pair(ui)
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
	return f.report(ctx, ui, node, id, *f.wait)
}

// messages returns where text goes, so that it is not mixed with JSON.
func (f *walletFlags) messages(ui *terminal.UI) io.Writer {
	if *f.json {
		return ui.Stderr
	}
	return ui.Stdout
}

// report prints the id of a submitted transaction and, if it is to wait, its result.
func (f *walletFlags) report(
	ctx context.Context, ui *terminal.UI, node *coins.Client, id wire.TransactionID, wait bool,
) error {
	text := f.messages(ui)
	out := terminal.Object{"id": hex.EncodeToString(id[:])}
	ok := true
	fmt.Fprintf(text, "transaction %x\n", id[:])
	if wait {
		waiting, stop := context.WithTimeout(ctx, *f.timeout)
		defer stop()
		r, err := node.Wait(waiting, id)
		if err != nil {
			return err
		}
		out["result"] = terminal.Object{"success": r.Success, "message": r.Message, "layer": r.Layer,
			"fee": fmt.Sprint(r.Fee)}
		ok = r.Success
		if ok {
			fmt.Fprintf(text, "executed in layer %d, fee %s\n", r.Layer, rewards.Coins(r.Fee))
		} else {
			fmt.Fprintf(text, "failed in layer %d: %s; fee %s\n", r.Layer, r.Message, rewards.Coins(r.Fee))
		}
	}
	if *f.json {
		return command.Verdict(ok, ui.PrintJSON(out))
	}
	return command.Verdict(ok, nil)
}
