package render

import (
	"cmp"
	"fmt"

	"github.com/dustin/go-humanize/english"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/rewards"
)

// Statement writes a row for each group, and the total. The amounts are exact.
func Statement(t *terminal.Table, s *pb.Statement, groupBy []string) {
	if len(s.Rows) == 0 {
		fmt.Fprintln(t, "there are no final rewards in this range")
		return
	}
	headers := slicesx.Map(groupBy, func(group *string) any { return *group })
	list := t.List(append(headers, "rewards", "amount", "identities")...)
	var count, total uint64
	for _, row := range s.Rows {
		groups := slicesx.Map(row.Groups, func(value *string) any { return cmp.Or(*value, "(no tag)") })
		list.Row(append(groups, row.Rewards, rewards.Coins(row.Amount), row.IdentitiesText())...)
		count += row.Rewards
		total += row.Amount
	}
	fmt.Fprintf(t, "total: %s from %s in the layers %d to %d\n", rewards.Coins(total),
		english.Plural(int(count), "reward", ""), s.Rows[0].FromLayer, s.Rows[len(s.Rows)-1].ToLayer)
}
