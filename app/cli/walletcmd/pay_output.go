package walletcmd

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/client/coins"
	"github.com/smeshery/smeshery/client/payout"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/wire"
)

// payOutput prints what wallet pay has to say.
type payOutput struct {
	ui     *terminal.UI
	hrp    string
	asJSON bool
}

func (o payOutput) preview(p payout.Preview) {
	text := o.ui.ForText(o.asJSON).Stdout
	fmt.Fprintf(text, "rows     %s, of which %s due\n",
		humanize.Comma(int64(p.Rows)), english.Plural(p.Due, "is", "are"))
	fmt.Fprintf(text, "total    %s due\n", rewards.Coins(p.Cost.Amount))
	fmt.Fprintf(text, "fees     at most %s, at a gas price of %d\n", rewards.Coins(p.Cost.Fee), p.Cost.GasPrice)
	fmt.Fprintf(text, "from     %s\n", address.Text(o.hrp, p.From))
	fmt.Fprintf(text, "balance  %s\n", rewards.Coins(p.Balance))
	var warnings []string
	if p.Repeats > 0 {
		warnings = append(warnings, english.Plural(p.Repeats, "row repeats", "rows repeat")+
			" the address and the amount of another; each row is paid")
	}
	if p.Lookalikes > 0 {
		warnings = append(warnings, english.Plural(p.Lookalikes, "due row has", "due rows have")+
			" the address and the amount of an earlier payment; check that this payout is really a new one")
	}
	if due := uint64(p.Due); due > 0 {
		average := coins.Cost{Amount: p.Cost.Amount / due, Fee: p.Cost.Fee / due, GasPrice: p.Cost.GasPrice}
		if why := average.Unusual(); why != "" {
			warnings = append(warnings, "the fee of an average row is unusually high: "+why)
		}
	}
	if !p.HasFinality {
		warnings = append(warnings, "this node cannot tell when a payment is final, so no row will be reported as "+
			"final, and a failed one will not be paid again; Smeshery 0.5.0 and later can")
	}
	o.ui.Warn(warnings)
}

func (o payOutput) dryRun(p payout.Preview, payments []payout.Payment) error {
	if o.asJSON {
		return o.printJSON(p, payments)
	}
	fmt.Fprintln(o.ui.Stdout, "dry run: nothing was paid")
	return nil
}

// report prints all rows. It returns the error of the run, or one for the rows that are not final.
func (o payOutput) report(p payout.Preview, payments []payout.Payment, runErr error) error {
	var err error
	if o.asJSON {
		err = o.printJSON(p, payments)
	} else {
		err = o.printTable(payments)
	}
	if err := errors.Join(runErr, err); err != nil {
		return err
	}
	counts := make(map[payout.State]int)
	for _, payment := range payments {
		counts[payment.State]++
	}
	var rest []string
	for _, state := range []payout.State{payout.Executed, payout.Unresolved, payout.Failed} {
		if counts[state] > 0 {
			rest = append(rest, fmt.Sprintf("%d %s", counts[state], state))
		}
	}
	if len(rest) > 0 {
		return fmt.Errorf("not all rows are final: %s; do not pay them in another way, but run the same command again "+
			"with a node of Smeshery 0.5.0 or later that has the full history", strings.Join(rest, ", "))
	}
	fmt.Fprintf(o.ui.ForText(o.asJSON).Stdout, "%s final\n", english.Plural(len(payments), "row is", "rows are"))
	return nil
}

func idText(id wire.TransactionID) string {
	if wire.IsZero(id) {
		return ""
	}
	return hex.EncodeToString(id[:])
}

func (o payOutput) printTable(payments []payout.Payment) error {
	table := o.ui.Table()
	list := table.List("row", terminal.Wide("address"), "amount", "state", "layer", terminal.Wide("transaction"),
		terminal.Wide("message"))
	for _, p := range payments {
		to, id, layer := address.Text(o.hrp, p.To), idText(p.Transaction), "-"
		if p.Layer > 0 {
			layer = fmt.Sprint(uint32(p.Layer))
		}
		list.Row(p.Number, to, rewards.Coins(p.Amount), p.State, layer, id, p.Message)
		list.Remark("to " + to)
		if id != "" {
			list.Remark("transaction " + id)
		}
		list.Remark(p.Message)
	}
	return table.Flush()
}

func (o payOutput) printJSON(p payout.Preview, payments []payout.Payment) error {
	rows := make([]terminal.Object, len(payments))
	for i, payment := range payments {
		rows[i] = terminal.Object{
			"row": payment.Number, "address": address.Text(o.hrp, payment.To), "amount": fmt.Sprint(payment.Amount),
			"state": payment.State, "transaction": idText(payment.Transaction), "layer": payment.Layer,
			"message": payment.Message,
		}
	}
	return o.ui.PrintJSON(terminal.Object{
		"due": p.Due, "total": fmt.Sprint(p.Cost.Amount), "fees": fmt.Sprint(p.Cost.Fee),
		"balance": fmt.Sprint(p.Balance), "rows": rows,
	})
}

// unexplained lists the transactions, and returns an error with the user's choices.
func (o payOutput) unexplained(e *payout.UnexplainedError, rows []payout.Row) error {
	numbers := make(map[payout.Row]string)
	for _, row := range rows {
		numbers[payout.Row{To: row.To, Amount: row.Amount}] = fmt.Sprint("row ", row.Number)
	}
	table := o.ui.ForText(o.asJSON).Table()
	if len(e.Transactions) > 0 {
		type wide = terminal.Wide
		list := table.List("nonce", "layer", "amount", "result", "matches", wide("address"), wide("transaction"))
		for _, t := range e.Transactions {
			to, result := address.Text(o.hrp, t.To), "paid"
			if !t.Success {
				result = "failed"
			}
			matches := cmp.Or(numbers[payout.Row{To: t.To, Amount: t.Amount}], "-")
			list.Row(t.Nonce, uint32(t.Layer), rewards.Coins(t.Amount), result, matches, to, idText(t.ID))
			list.Remark("to " + to)
		}
	}
	return errors.Join(table.Flush(), fmt.Errorf("%w; if you have another journal, select it with --journal; "+
		"if none of them belongs to this batch, add --first-nonce %d; otherwise give --first-nonce the first one that "+
		"does, and their rows count as paid", e, e.Next))
}
