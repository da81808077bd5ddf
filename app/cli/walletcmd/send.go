package walletcmd

import (
	"context"
	"encoding/hex"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/client/coins"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

const amountText = `

AMOUNT needs a unit, as in 1.5SMH or 1500000smidge. One SMH is 1000000000 smidge.`

const feeText = `

The command prints the cost of the transaction before signing it. It computes the fee itself instead of trusting
the node. If --gas-price raises the fee above 0.01 SMH or above the amount, the command asks for confirmation,
or requires --yes if there is no terminal.`

func walletSpawn(ui *terminal.UI) *cobra.Command {
	f := newWalletFlags("spawn [flags]", "spawn an account so that it can send coins",
		`Spawns an account by publishing its public key, which is required
before the account can send coins. The account needs coins to pay the fee. It
can receive coins without being spawned.`+feeText).withAccount().withTransaction()
	return command.WithRun(f.command, func(ctx context.Context) error {
		const noReceiver = ""
		return f.transact(ctx, ui, noReceiver,
			func(ctx context.Context, node *coins.Client, key signing.WalletKey) (*coins.Transaction, error) {
				return node.PlanSpawn(ctx, key, *f.gasPrice)
			})
	})
}

func walletSend(ui *terminal.UI) *cobra.Command {
	f := newWalletFlags("send TO AMOUNT [flags]", "send coins", "Sends coins to an address."+amountText+feeText).
		withAccount().withTransaction()
	return command.WithArgs(f.command, 2, 2, func(ctx context.Context, args []string) error {
		receiver := args[0]
		amount, err := coins.ParseAmount(args[1])
		if err != nil {
			return command.Usage(err)
		}
		return f.transact(ctx, ui, receiver,
			func(ctx context.Context, node *coins.Client, key signing.WalletKey) (*coins.Transaction, error) {
				to, err := address.Parse(node.HRP, receiver)
				if err != nil {
					return nil, fmt.Errorf("%s: %w", receiver, err)
				}
				return node.PlanSend(ctx, key, to, amount, *f.gasPrice)
			})
	})
}

// planner returns a transaction of a key's account that is not signed yet.
type planner func(context.Context, *coins.Client, signing.WalletKey) (*coins.Transaction, error)

// transact plans a transaction, shows its cost, and submits it. It prints its id and, with --wait, its result.
func (f *walletFlags) transact(ctx context.Context, ui *terminal.UI, receiver string, plan planner) error {
	key, err := f.key(ui)
	if err != nil {
		return err
	}
	planning, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	node, err := f.dial(planning)
	if err != nil {
		return err
	}
	defer node.Close()
	tx, err := plan(planning, node, key)
	if err != nil {
		return err
	}
	if err := f.approve(ctx, ui, receiver, tx.Cost); err != nil {
		return err
	}
	// The time for the question does not count.
	submitting, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	node.RetryFor = *f.timeout
	id, err := node.Submit(submitting, tx)
	if err != nil {
		return err
	}
	return f.report(ctx, ui, node, id, *f.wait)
}

// approve shows what a signature will permit, and asks if the fee is unusual. A spawn has no receiver.
func (f *walletFlags) approve(ctx context.Context, ui *terminal.UI, receiver string, cost coins.Cost) error {
	text := f.messages(ui)
	if receiver != "" {
		fmt.Fprintf(text, "amount  %s\nto      %s\n", rewards.Coins(cost.Amount), receiver)
	}
	fmt.Fprintf(text, "fee     at most %s, at a gas price of %d\n", rewards.Coins(cost.Fee), cost.GasPrice)
	why := cost.Unusual()
	if why == "" {
		return nil
	}
	question := fmt.Sprintf("A fee of %s is unusually high: %s.", rewards.Coins(cost.Fee), why)
	if err := ui.Confirm(*f.yes, question); err != nil {
		return err
	}
	return ctx.Err() // Ctrl-C during the question is a refusal
}

// messages returns where text goes, so that it is not mixed with JSON.
func (f *walletFlags) messages(ui *terminal.UI) io.Writer { return ui.ForText(*f.json).Stdout }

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
