package console

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/services/api-gateway/internal/statement"
)

const (
	// statementPage is not updated while it is open, because it reads all rewards of its epochs.
	statementPage = "statement"
	// statementRows is how many rows the page shows. Its total and its export have all.
	statementRows = 500
	// statementEpochs is how many epochs it covers by default.
	statementEpochs = 24
)

type statementView struct {
	// By, Identities, From and To are the values of the form.
	By, Identities, From, To string
	// Keys are the groups for the tags in use.
	Keys    []string
	GroupBy []string
	Rows    []*pb.StatementRow
	// AllRows, Rewards and Amount include the rows that are not shown.
	AllRows         uint32
	Rewards, Amount uint64
	// Refusal replaces the rows.
	Refusal string
}

func (v *statementView) refuse(reason string) { v.Refusal = reason }

// statementRequest reads the form. Its range is in epochs.
func (c *Console) statementRequest(r *request) (*statementView, *pb.ExportStatementRequest) {
	current := r.snapshot.Status.Epoch
	v := &statementView{
		By: cmp.Or(r.text("by"), "epoch"), Identities: r.text("q"), From: r.text("from"), To: r.text("to"),
	}
	v.GroupBy = strings.Fields(strings.ReplaceAll(v.By, ",", " "))
	in := &pb.ExportStatementRequest{Identities: strings.Fields(v.Identities), GroupBy: v.GroupBy}
	layers := c.Node.Network.LayersPerEpoch
	lastEpoch := uint64(math.MaxUint32/layers - 1)
	from := uint32(r.numberUpTo("from", lastEpoch))
	if v.To != "" {
		current = uint32(r.numberUpTo("to", lastEpoch))
		in.ToLayer = new((current+1)*layers - 1)
	}
	if v.From == "" {
		from = current - min(current, statementEpochs-1)
		v.From = fmt.Sprint(from)
	}
	if from > current {
		r.reject("from", fmt.Sprint("an epoch up to ", current))
	}
	in.FromLayer = from * layers
	return v, in
}

func (c *Console) statement(ctx context.Context, r *request) (any, error) {
	v, in := c.statementRequest(r)
	if r.parseErr != nil {
		return v, r.parseErr
	}
	all, err := r.snapshot.Matching(new(pb.ListIdentitiesRequest))
	if err != nil {
		return nil, err
	}
	keys := make(map[string]string)
	for _, identity := range all {
		maps.Copy(keys, identity.Tags)
	}
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		v.Keys = append(v.Keys, statement.GroupOf(key))
	}
	return v, c.Monitor.Statement(ctx, in, func(part *pb.Statement) error {
		for _, row := range part.Rows {
			v.AllRows++
			v.Rewards += row.Rewards
			v.Amount += row.Amount
			if len(v.Rows) < statementRows {
				v.Rows = append(v.Rows, row)
			}
		}
		return nil
	})
}

func (c *Console) exportStatement(r *request, s *sheet) error {
	_, in := c.statementRequest(r)
	if r.parseErr != nil {
		return r.parseErr
	}
	s.name = "statement"
	s.header = pb.StatementColumns(in.GroupBy)
	err := c.Monitor.Statement(r.Context(), in, func(part *pb.Statement) error {
		return s.write(slicesx.Map(part.Rows, func(row **pb.StatementRow) []string { return (*row).Cells() }))
	})
	if err != nil {
		return err
	}
	return s.write(nil) // a statement without rows has a header
}
