package walletcmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/dustin/go-humanize/english"
	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/progress"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/client/coins"
	"github.com/smeshery/smeshery/client/payout"
	"github.com/smeshery/smeshery/internal/platform/textfile"
)

const walletPayText = `Pays each row of a CSV file exactly once. The file has the columns "address" and
"amount_smh" or "amount_smidge". The command checks all rows, shows their cost, and asks for confirmation.

If the command, the node or the machine stops, run the same command again to resume. The name in --batch identifies
the payout, so give each payout a new one. Each transaction is written to a journal before it is submitted.

The command ends with each row's transaction and layer. The exit code is 0 only if all payments are final.`

type payFlags struct {
	*walletFlags
	batch, journal string
	firstNonce     uint64
	dryRun         bool
}

func walletPay(ui *terminal.UI) *cobra.Command {
	shared := newWalletFlags("pay FILE.csv --batch NAME [flags]", "pay each row of a file exactly once", walletPayText)
	f := &payFlags{walletFlags: shared.withAccount().withGasPrice().withAPI()}
	f.set.StringVar(&f.batch, "batch", "", "`name` of this payout; the same rows under another name are paid again")
	f.set.StringVar(&f.journal, "journal", "", "`directory` of the journal; default is the wallet's path with .payouts")
	f.set.Uint64Var(&f.firstNonce, "first-nonce", 0,
		"`nonce` at which this batch begins, if the account has transactions that are not in the journal")
	f.set.BoolVar(&f.dryRun, "dry-run", false, "check the file and show its cost, without paying")
	f.yes = f.set.Bool("yes", false, "pay without prompting")
	f.timeout = f.set.Duration("timeout", usualTimeout, "maximum `time` to wait while no payment advances")
	return command.WithArgs(f.command, 1, 1,
		func(ctx context.Context, args []string) error { return f.run(ctx, ui, args[0]) })
}

func (f *payFlags) run(ctx context.Context, ui *terminal.UI, path string) error {
	if f.batch == "" {
		return command.Usagef("name this payout with --batch, such as --batch epoch-42")
	}
	if *f.gasPrice < coins.MinGasPrice {
		return command.Usagef("--gas-price must be at least %d", coins.MinGasPrice)
	}
	text, err := textfile.Read(path, textfile.Large)
	if err != nil {
		return err
	}
	cfg, err := f.config(ui)
	if err != nil {
		return err
	}
	dialing, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if cfg.Node, err = f.dial(dialing); err != nil {
		return err
	}
	defer cfg.Node.Close()
	if cfg.Rows, err = payout.ReadCSV(bytes.NewReader(text), cfg.Node.HRP); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	out := payOutput{ui: ui, hrp: cfg.Node.HRP, asJSON: *f.json}
	err = f.pay(ctx, cfg, out)
	if unexplained, ok := errors.AsType[*payout.UnexplainedError](err); ok {
		return out.unexplained(unexplained, cfg.Rows)
	}
	return err
}

// config returns all settings of the batch but its node and its rows.
func (f *payFlags) config(ui *terminal.UI) (cfg payout.Config, err error) {
	cfg = payout.Config{Name: f.batch, JournalDir: f.journal, GasPrice: *f.gasPrice, Timeout: *f.timeout}
	if f.set.Changed("first-nonce") {
		cfg.FirstNonce = &f.firstNonce
	}
	if cfg.JournalDir == "" {
		wallet, err := f.path()
		if err != nil {
			return cfg, err
		}
		cfg.JournalDir = wallet + ".payouts"
	}
	cfg.Key, err = f.key(ui)
	return cfg, err
}

func (f *payFlags) pay(ctx context.Context, cfg payout.Config, out payOutput) error {
	batch, err := payout.Open(ctx, cfg)
	if err != nil {
		return err
	}
	defer batch.Close()
	preview := batch.Preview()
	out.preview(preview)
	if err := preview.Cost.CoveredBy(preview.Balance); err != nil {
		return err
	}
	if f.dryRun {
		return out.dryRun(preview, batch.Report())
	}
	if preview.Due > 0 {
		question := fmt.Sprintf("This pays %s of the batch %s.", english.Plural(preview.Due, "row", ""), cfg.Name)
		if err := out.ui.Confirm(*f.yes, question); err != nil {
			return err
		}
	}
	err = runWithBar(ctx, out.ui, batch)
	if errors.Is(err, payout.ErrStalled) {
		err = fmt.Errorf("%w; run the same command again to resume, with a higher --gas-price if blocks are full", err)
	}
	return out.report(preview, batch.Report(), err)
}

func runWithBar(ctx context.Context, ui *terminal.UI, batch *payout.Batch) error {
	bar := progress.NewBar(ui)
	defer bar.Close()
	var wasBlocked bool
	return batch.Run(ctx, func(p payout.Progress) {
		if p.Obstacle != nil && !wasBlocked {
			bar.Close()
			fmt.Fprintf(ui.Stderr, "waiting for the node: %v\n", p.Obstacle)
		}
		wasBlocked = p.Obstacle != nil
		bar.Show("paying", int64(p.Ended), int64(p.Rows), 0)
	})
}
