package payout_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/client"
	"github.com/smeshery/smeshery/client/coins"
	"github.com/smeshery/smeshery/client/payout"
	"github.com/smeshery/smeshery/pkg/wire"
)

func customer(n int) wire.Address { return wire.Address{22: byte(n >> 8), 23: byte(n)} }

// payer runs batches on a fakeNode. Tests change its Config between runs.
type payer struct {
	payout.Config
	t    *testing.T
	node *fakeNode
}

func newPayer(t *testing.T, rows int) *payer {
	p := &payer{t: t, node: startNode()}
	t.Cleanup(p.node.Stop)
	conn, err := client.New(client.Config{Address: p.node.Address})
	require.NoError(t, err)
	p.Node, err = coins.New(t.Context(), conn, "test")
	require.NoError(t, err)
	t.Cleanup(p.Node.Close)
	p.Key, p.Name, p.JournalDir = key, "first", filepath.Join(t.TempDir(), "journal")
	for i := range rows {
		p.Rows = append(p.Rows, payout.Row{Number: i + 1, To: customer(i), Amount: uint64(1000 + i)})
	}
	return p
}

// runFor stops a run after some polls; 0 is never. It returns the number of rows in each state.
func (p *payer) runFor(polls int) (map[payout.State]int, error) {
	ctx, cancel := context.WithCancel(p.t.Context())
	defer cancel()
	batch, err := payout.Open(ctx, p.Config)
	if err != nil {
		return nil, err
	}
	defer batch.Close()
	err = batch.Run(ctx, func(payout.Progress) {
		polls--
		if polls == 0 {
			cancel()
		}
	})
	states := make(map[payout.State]int)
	for _, payment := range batch.Report() {
		states[payment.State]++
	}
	return states, err
}

func (p *payer) requireEnds(want map[payout.State]int) {
	p.t.Helper()
	states, err := p.runFor(0)
	require.NoError(p.t, err)
	require.Equal(p.t, want, states)
}

func (p *payer) requireStops(polls int) {
	p.t.Helper()
	_, err := p.runFor(polls)
	require.ErrorIs(p.t, err, context.Canceled)
}

func (p *payer) refusal() error {
	p.t.Helper()
	_, err := p.runFor(0)
	require.Error(p.t, err)
	return err
}

// requirePaid runs the batch to its end, and requires that each row has been paid so many times in all.
func (p *payer) requirePaid(times uint64) {
	p.t.Helper()
	p.requireEnds(map[payout.State]int{payout.Final: len(p.Rows)})
	want := make(map[wire.Address]uint64)
	for _, row := range p.Rows {
		want[row.To] += times * row.Amount
	}
	require.Equal(p.t, want, p.node.received())
}

func (p *payer) journal() string {
	files, err := filepath.Glob(filepath.Join(p.JournalDir, "*"))
	require.NoError(p.t, err)
	require.Len(p.t, files, 1)
	return files[0]
}

func TestRun_PaysExactlyOnceThroughAllFaults(t *testing.T) {
	for seed := range uint64(20) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			ours, theirs := rand.New(rand.NewPCG(seed, 1)), rand.New(rand.NewPCG(seed, 2))
			p := newPayer(t, 15)
			p.Rows = append(p.Rows, p.Rows[3], p.Rows[3])
			n := p.node
			n.do(func() {
				n.Breaks = func() bool { return theirs.IntN(25) == 0 }
				n.Skips = func(*spend) bool { return theirs.IntN(6) == 0 }
				n.Fails = func(*spend) bool { return theirs.IntN(8) == 0 }
				n.OnLayer = func() {
					if theirs.IntN(4) == 0 {
						n.revert()
					}
					if theirs.IntN(6) == 0 {
						clear(n.mempool)
					}
				}
			})
			for range 12 {
				ours.Shuffle(len(p.Rows), func(i, j int) { p.Rows[i], p.Rows[j] = p.Rows[j], p.Rows[i] })
				p.GasPrice += ours.Uint64N(2)
				if _, err := p.runFor(1 + ours.IntN(4)); err != nil && !errors.Is(err, context.Canceled) {
					require.ErrorIs(t, err, coins.ErrUnavailable)
				}
			}
			n.do(func() {
				n.Breaks = func() bool { return false }
				n.Fails = func(*spend) bool { return false }
			})
			p.requirePaid(1)
		})
	}
}

func TestRun_PaysTheSameRowsAgainOnlyUnderAnotherName(t *testing.T) {
	p := newPayer(t, 350)
	p.requirePaid(1)
	p.Name = "FIRST"
	p.requirePaid(1)
	p.Name = "second"
	p.requirePaid(2)
	p.Name = "first"
	p.requirePaid(2)
}

func TestOpen_RefusesAnEditOfWhatIsSigned(t *testing.T) {
	p := newPayer(t, 3)
	p.requirePaid(1)
	paid := p.Rows
	for name, edit := range map[string]func(){
		"amount":   func() { p.Rows[1].Amount++ },
		"address":  func() { p.Rows[1].To = customer(9) },
		"removed":  func() { p.Rows = p.Rows[1:] },
		"repeated": func() { p.Rows = append(p.Rows, p.Rows...) },
	} {
		p.Rows = slices.Clone(paid)
		edit()
		require.ErrorIs(t, p.refusal(), payout.ErrEdited, name)
	}
	p.Rows = append(slices.Clone(paid), payout.Row{Number: 4, To: customer(9), Amount: 7})
	p.requirePaid(1)
}

func TestOpen_WritesNothingAndExcludesASecondRun(t *testing.T) {
	p := newPayer(t, 3)
	early, err := payout.Open(t.Context(), p.Config)
	require.NoError(t, err)
	defer early.Close()
	require.NoDirExists(t, p.JournalDir)
	require.Equal(t, coins.Cost{Amount: 3003, Fee: 3 * 36090, GasPrice: 1}, early.Preview().Cost)

	p.requireStops(1)
	require.Error(t, early.Run(t.Context(), nil))
	holder, err := payout.Open(t.Context(), p.Config)
	require.NoError(t, err)
	require.ErrorIs(t, p.refusal(), payout.ErrLocked)
	require.NoError(t, holder.Close())

	p.Name = "frist"
	require.ErrorIs(t, p.refusal(), payout.ErrUnfinished)
	p.Name = "first"
	p.requirePaid(1)
}

func TestOpen_StopsAfterALostJournalUntilTheUserDecides(t *testing.T) {
	p := newPayer(t, 4)
	p.requirePaid(1)
	all := p.Rows
	p.Name, p.Rows = "second", all[:2]
	p.requireEnds(map[payout.State]int{payout.Final: 2})
	p.Rows = all
	require.NoError(t, os.RemoveAll(p.JournalDir))

	var unexplained *payout.UnexplainedError
	require.ErrorAs(t, p.refusal(), &unexplained)
	require.Len(t, unexplained.Transactions, 6)
	require.EqualValues(t, 7, unexplained.Next)
	for _, wrong := range []uint64{1, 8} {
		p.FirstNonce = &wrong
		require.ErrorIs(t, p.refusal(), payout.ErrFirstNonce)
	}
	p.FirstNonce = new(uint64(5))
	p.requirePaid(2)
	p.FirstNonce, p.Name = nil, "third"
	p.requirePaid(3)
}

func TestPreview_CountsRowsThatLookLikeEarlierPayments(t *testing.T) {
	p := newPayer(t, 3)
	all := p.Rows
	p.Rows = all[:1]
	p.requirePaid(1)
	require.NoError(t, os.RemoveAll(p.JournalDir))
	p.Name, p.Rows, p.FirstNonce = "second", all[1:2], new(uint64(2))
	p.requireEnds(map[payout.State]int{payout.Final: 1})

	p.Name, p.Rows, p.FirstNonce = "first", all, nil
	batch, err := payout.Open(t.Context(), p.Config)
	require.NoError(t, err)
	defer batch.Close()
	require.Equal(t, 2, batch.Preview().Lookalikes)
}

func TestRun_EndsWithoutTheRowsThatItHasNotReached(t *testing.T) {
	p := newPayer(t, 0)
	p.Rows = slices.Repeat([]payout.Row{{To: customer(1), Amount: 5}}, 310)
	p.requireStops(1)
	p.Rows = p.Rows[:300]
	p.requirePaid(1)
}

func TestRun_StopsWhenAnotherProgramUsesTheAccount(t *testing.T) {
	p := newPayer(t, 2)
	p.node.do(func() { p.node.Skips = func(*spend) bool { return true } })
	other, err := p.Node.PlanSend(t.Context(), key, customer(0), 1000, 1)
	require.NoError(t, err)
	require.NoError(t, p.Node.Deliver(t.Context(), p.Node.Sign(other)))
	require.ErrorIs(t, p.refusal(), payout.ErrForeignPending)

	p.node.do(func() { p.node.Skips = func(*spend) bool { return false } })
	require.ErrorAs(t, p.refusal(), new(*payout.UnexplainedError))
	p.FirstNonce = new(uint64(1))
	p.requirePaid(1)
}

func TestRun_SignsNothingAgainWithoutReliableFinalityOrHistory(t *testing.T) {
	overtakeFirst := func(tx *spend) bool { return tx.Nonce == 1 }
	t.Run("final too early", func(t *testing.T) {
		p := newPayer(t, 3)
		p.node.do(func() { p.node.Skips, p.node.FinalTooEarly = overtakeFirst, true })
		for range 2 {
			p.requireEnds(map[payout.State]int{payout.Executed: 2, payout.Unresolved: 1})
		}
		p.node.do(func() { p.node.FinalTooEarly = false })
		p.requirePaid(1)
	})
	t.Run("no history", func(t *testing.T) {
		p := newPayer(t, 3)
		p.node.do(func() { p.node.Skips = overtakeFirst })
		p.requireStops(2)
		p.node.do(func() { p.node.HistoryFrom = p.node.layer + 1 })
		require.ErrorAs(t, p.refusal(), new(*payout.UnexplainedError))
		p.FirstNonce = new(uint64(4))
		p.requireEnds(map[payout.State]int{payout.Unresolved: 3})
		p.node.do(func() { p.node.HistoryFrom = 0 })
		p.requirePaid(1)
	})
}

func TestRun_ReplacesStuckPaymentsAtAHigherPrice(t *testing.T) {
	p := newPayer(t, 3)
	p.node.do(func() { p.node.Skips = func(tx *spend) bool { return tx.GasPrice < 2 } })
	p.Timeout = 20 * time.Millisecond
	require.ErrorIs(t, p.refusal(), payout.ErrStalled)
	p.GasPrice, p.Timeout = 2, 0
	p.requirePaid(1)
	p.node.do(func() { require.EqualValues(t, 4, p.node.counter()) })
}

func TestRun_GivesUpARowThatKeepsFailing(t *testing.T) {
	p := newPayer(t, 2)
	p.node.do(func() { p.node.Fails = func(tx *spend) bool { return tx.To == customer(0) } })
	p.requireEnds(map[payout.State]int{payout.Final: 1, payout.Failed: 1})
	p.node.do(func() { p.node.Fails = func(*spend) bool { return false } })
	p.requirePaid(1)
}

func TestRun_NeedsTheFundsForAllRows(t *testing.T) {
	p := newPayer(t, 2)
	p.Rows[1].Amount = 1e12
	require.ErrorIs(t, p.refusal(), coins.ErrFunds)
	require.NoDirExists(t, p.JournalDir)
}

func TestJournal_IgnoresOnlyACutOffEnd(t *testing.T) {
	p := newPayer(t, 3)
	p.requireStops(1)
	whole, err := os.ReadFile(p.journal())
	require.NoError(t, err)

	damaged := slices.Clone(whole)
	damaged[len(damaged)-20] ^= 1
	require.NoError(t, os.WriteFile(p.journal(), damaged, 0o600))
	require.ErrorIs(t, p.refusal(), payout.ErrJournal)

	require.NoError(t, os.WriteFile(p.journal(), append(whole, `{"signed":{"ba`...), 0o600))
	p.requirePaid(1)
	p.requirePaid(1)
}
