package walletcmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/client/coins"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wallet"
)

const walletDrainText = `Sends vested coins from a vault to an address. VAULTS is the vaults.json file from
network create. The first drain also spawns the vault and its owner, which pays the fees.

The command signs with all of the vault's keys that are in the wallet. If more signatures are required, the
other key holders run the same command in turn, passing on the --signatures file. The last signer sends the
coins; until then, the exit code is 1.`

type drainFlags struct {
	*walletFlags
	vault, signatures string
}

func walletDrain(ui *terminal.UI) *cobra.Command {
	f := &drainFlags{walletFlags: newWalletFlags("drain VAULTS TO AMOUNT [flags]", "send coins from a vault",
		walletDrainText+amountText+feeText).withTransaction()}
	f.set.StringVar(&f.vault, "vault", "", "vault `address`, if the wallet has keys for several vaults")
	f.set.StringVar(&f.signatures, "signatures", "", "`file` that collects signatures from several wallets")
	return command.WithArgs(f.command, 3, 3,
		func(ctx context.Context, args []string) error { return f.run(ctx, ui, args) })
}

// run builds the transactions of the drain and signs them. It submits them if no signature is missing.
func (f *drainFlags) run(ctx context.Context, ui *terminal.UI, args []string) (err error) {
	var payment vm.SpendArgs
	if payment.Amount, err = coins.ParseAmount(args[2]); err != nil {
		return command.Usage(err)
	}
	secrets, err := f.open(ui)
	if err != nil {
		return err
	}
	vault, err := f.choose(args[0], secrets.Accounts)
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
	if payment.To, err = address.Parse(node.HRP, args[1]); err != nil {
		return command.Usagef("%s: %w", args[1], err)
	}
	drain, err := node.PlanDrain(calling, vault, payment, *f.gasPrice)
	if err != nil {
		return err
	}
	if err := f.approve(ctx, ui, args[1], drain.Cost); err != nil {
		return err
	}
	if err := f.sign(ui, drain, secrets.Accounts); err != nil {
		return err
	}
	return f.submit(ctx, ui, node, drain)
}

// choose returns the one vault in a file that has a key of the accounts, and the address of --vault.
func (f *drainFlags) choose(path string, accounts []wallet.KeyPair) (*coins.Vault, error) {
	raw, err := textfile.Read(path, textfile.Large)
	if err != nil {
		return nil, err
	}
	var all []coins.Vault
	if err := json.Unmarshal(raw, &all); err != nil {
		return nil, fmt.Errorf("%s is not a vaults.json: %w", path, textfile.WithLine(raw, err))
	}
	all = slices.DeleteFunc(all, func(v coins.Vault) bool {
		isSelected := f.vault == "" || v.Address == f.vault
		signsForVault := func(k wallet.KeyPair) bool { return slices.Contains(v.Keys, k.PublicKey) }
		return !isSelected || !slices.ContainsFunc(accounts, signsForVault)
	})
	if len(all) != 1 {
		return nil, command.Usagef("%d vaults in %s match the wallet's keys and --vault, expected one", len(all), path)
	}
	return &all[0], nil
}

// sign adds the signatures of the file and of the accounts. It ends the command if more are required.
func (f *drainFlags) sign(ui *terminal.UI, drain *coins.Drain, accounts []wallet.KeyPair) error {
	others, err := textfile.Read(f.signatures, textfile.Small)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := drain.Add(others); err != nil {
		return fmt.Errorf("%s: %w", f.signatures, err)
	}
	for i := range accounts {
		if key, err := accounts[i].Key(); err == nil { // the account of a hardware wallet has none
			drain.Sign(key)
		}
	}
	switch {
	case drain.Missing() == 0:
		return nil
	case f.signatures == "":
		return command.Usagef("%d more of the vault's keys must sign; collect them with --signatures FILE",
			drain.Missing())
	}
	if err := atomicfile.Replace(f.signatures, drain.Signatures(), 0o600); err != nil {
		return err
	}
	fmt.Fprintf(f.messages(ui), "signed, but not sent: %d more of the vault's keys must sign; pass on %s\n",
		drain.Missing(), f.signatures)
	return command.ErrCheckFailed
}

func (f *drainFlags) submit(ctx context.Context, ui *terminal.UI, node *coins.Client, drain *coins.Drain) error {
	node.RetryFor = *f.timeout
	for i, step := range drain.Steps {
		fmt.Fprintln(f.messages(ui), step.Name)
		calling, cancel := context.WithTimeout(ctx, callTimeout)
		id, err := drain.Submit(calling, step)
		cancel()
		if err != nil {
			return err
		}
		nextStepNeedsIt := i < len(drain.Steps)-1
		if err := f.report(ctx, ui, node, id, *f.wait || nextStepNeedsIt); err != nil {
			return err
		}
	}
	return nil
}
