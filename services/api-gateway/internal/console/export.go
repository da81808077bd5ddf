package console

import (
	"encoding/csv"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/domain/tags"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// exportRows is how many rows an export reads at a time.
	exportRows = 2000
	// maxExports bounds the exports that run at a time.
	maxExports = 2
)

// sheet is a download of CSV, which begins with its first rows.
type sheet struct {
	w http.ResponseWriter
	// name is that of the file, without its date and its extension.
	name   string
	date   string
	header []string
	begun  bool
}

func (s *sheet) write(rows [][]string) error {
	extendDeadline(s.w)
	if !s.begun {
		s.w.Header().Set("Content-Type", "text/csv; charset=utf-8")
		s.w.Header().Set("Content-Disposition", fmt.Sprintf(`attachment; filename="%s-%s.csv"`, s.name, s.date))
		s.begun = true
		rows = append([][]string{s.header}, rows...)
	}
	return csv.NewWriter(s.w).WriteAll(rows)
}

// cells formats a row, so that spreadsheets run no text as a formula.
func cells(values ...any) []string {
	return pb.TextCells(slicesx.Map(values, func(v *any) string { return fmt.Sprint(*v) }))
}

// export returns the handler of a CSV download, whose rows fill writes. A failure before the first row shows an error
// page. A later failure aborts the connection, so that the file does not look complete.
func (c *Console) export(fill func(*request, *sheet) error) func(http.ResponseWriter, *request) {
	return func(w http.ResponseWriter, r *request) {
		running := c.exports.Add(1)
		defer c.exports.Add(-1)
		if running > maxExports {
			c.showExportError(w, r, errors.New("other exports are running; try again when they have finished"))
			return
		}
		download := &sheet{w: w, date: c.Node.Now().UTC().Format(time.DateOnly)}
		err := fill(r, download)
		if err == nil {
			return
		}
		if download.begun {
			panic(http.ErrAbortHandler)
		}
		c.showExportError(w, r, err)
	}
}

func (c *Console) showExportError(w http.ResponseWriter, r *request, err error) {
	f := c.load(r, failedPage(err))
	f.Still = true
	c.write(w, f)
}

// exportIdentities writes a row for each identity that matches the request's filter.
func exportIdentities(r *request, s *sheet) error {
	all, err := matching(r.snapshot, r.identityFilter())
	if err != nil {
		return err
	}
	s.name = "identities"
	s.header = []string{
		"name", "id", "state", "units", "labels_done", "labels_total", "weight", "eligibilities", "rewarded", "pending",
		"lost", "lost_for", "last_reward_layer", "last_reward_smh", "note",
		"expected_smh", "next_expected_smh", "lost_smh", "tags",
	}
	epoch := r.snapshot.Status.Epoch
	return s.write(slicesx.Map(all, func(row **pb.Identity) []string {
		i := *row
		e := (*row).Eligibilities
		return cells(i.Name, i.Id, i.State.String(), i.Units, i.Data.Done, i.Data.Total, i.Weight, e.GetTotal(),
			e.GetRewarded(), e.GetPending(), e.GetLost(), e.Reasons(),
			i.LastReward.GetLayer(), decimal(i.LastReward.GetAmount()), i.Note,
			decimal(pb.IncomeOf(i.Income, epoch).GetExpected()), decimal(pb.IncomeOf(i.Income, epoch+1).GetExpected()),
			decimal(pb.TotalLost(i.Income)), tags.Set(i.Tags))
	}))
}

// exportEpochs writes a row for each epoch of an identity, the newest first.
func (c *Console) exportEpochs(r *request, s *sheet) error {
	s.header = []string{
		"epoch", "atx", "weight", "missed_for", "eligibilities", "rewarded", "pending", "lost", "lost_for",
		"rewards_smh", "lost_smh", "lost_smh_for",
	}
	for page := (&pb.GetIdentityRequest{Identity: r.text("identity")}); ; {
		history, err := c.Monitor.History(r.Context(), r.snapshot, page)
		if err != nil {
			return err
		}
		s.name = "epochs-" + history.Identity.Id
		var rows [][]string
		for _, epoch := range slices.Backward(history.Epochs) {
			counts := []any{"", "", "", "", ""} // unknown is not zero
			if e := epoch.Eligibilities; e != nil {
				counts = []any{e.Total, e.Rewarded, e.Pending, e.Lost, e.Reasons()}
			}
			lost := []any{"", ""}
			if income := pb.IncomeOf(history.Identity.Income, epoch.Epoch); income != nil {
				lost = []any{decimal(income.Lost), income.Causes()}
			}
			rows = append(rows, slices.Concat(cells(epoch.Epoch, epoch.Atx, epoch.Weight, epoch.Missed),
				cells(counts...), cells(decimal(epoch.Rewards)), cells(lost...)))
		}
		page.Epoch = epochBefore(history)
		if err := s.write(rows); err != nil || page.Epoch == 0 {
			return err
		}
	}
}

func decimal(smidge uint64) string { return strings.TrimSuffix(rewards.Coins(smidge), " SMH") }

func (c *Console) startOf(layer wire.LayerID) string {
	return c.Node.Network.Clock().Start(layer).UTC().Format(time.RFC3339)
}

// exportRewards writes all final rewards of an identity or an account.
func (c *Console) exportRewards(r *request, s *sheet) error {
	var f state.RewardFilter
	if r.text("identity") != "" {
		f.Node = r.id("identity", len(wire.NodeID{}))
		s.name = fmt.Sprintf("rewards-%x", f.Node)
	} else {
		account := r.address("account", c.Node)
		f.Coinbase = account[:]
		s.name = "rewards-" + c.Node.Text(*account)
	}
	s.header = pb.RewardColumns()
	if r.parseErr != nil {
		return r.parseErr
	}
	write := func(page []wire.Reward) error {
		return s.write(slicesx.Map(page, func(paid *wire.Reward) []string { return c.Node.PaidReward(paid).Cells() }))
	}
	return c.Node.ExportFinal(r.Context(), 0, nil, func(layers state.Range) error {
		f.Layers = layers
		return state.ExportRewards(r.Context(), c.Node.DB, f, write)
	})
}
