package cli

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"
	"google.golang.org/grpc"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

func identityUnits(e *env) *cobra.Command {
	c := &cobra.Command{
		Use: "units UNITS IDENTITY … [flags]", Short: "grow or shrink the PoST data of identities",
		Long: `Has a running node change the size of identities. IDENTITY is a name, an id, or a quoted pattern
such as 'rack7-*'.

Data grows on its disk, which needs the room. The identity proves with its old size meanwhile, and
loses no epoch. The network counts the new size from the second ATX that has it.

Fewer units delete labels, so the command asks first.`,
	}
	n := newNodeClient(e, c.Flags(), dataDirFlag(c.Flags()))
	c.Flags().BoolVar(&n.asJSON, "json", false, "print the reply as JSON")
	dryRun := c.Flags().Bool("dry-run", false, "only show what the change would do")
	yes := c.Flags().Bool("yes", false, "delete labels without a question")
	return e.withRun(c, func(ctx context.Context, args []string) (int, error) {
		if len(args) < 2 || slices.Contains(args, "") {
			return exitError, usagef("expected a number of units and at least one identity")
		}
		units, err := strconv.ParseUint(args[0], 10, 32)
		if err != nil {
			return exitError, usagef("units %q, expected a number", args[0])
		}
		var reply *pb.SetUnitsResponse
		r := &pb.SetUnitsRequest{Identities: args[1:], Units: uint32(units), DryRun: true}
		set := func(ctx context.Context, conn *grpc.ClientConn) (err error) {
			reply, err = pb.NewActionServiceClient(conn).SetUnits(ctx, r)
			return err
		}
		if err = n.call(ctx, set); err == nil && !*dryRun {
			if r.Shrink, err = confirmShrink(e, *yes, reply.Changes); err == nil {
				r.DryRun = false
				err = n.call(ctx, set)
			}
		}
		if err != nil {
			return exitError, err
		}
		return n.print(reply, func(w io.Writer) {
			for _, c := range reply.Changes {
				printRow(w, sizeText(c))
			}
			showOutcome(w, reply.Action)
		})
	})
}

// confirmShrink asks if changes delete labels, and reports whether they do.
func confirmShrink(e *env, yes bool, changes []*pb.SizeChange) (shrinks bool, _ error) {
	var lines strings.Builder
	for _, c := range changes {
		if c.To < c.From {
			printRow(&lines, sizeText(c))
		}
	}
	if lines.Len() == 0 {
		return false, nil
	}
	return true, confirm(e, yes, lines.String()+
		"Their weight falls with their next ATX. To get it back, the labels must be computed again.")
}

func sizeText(c *pb.SizeChange) string {
	text := fmt.Sprintf("%s: from %d to %d units", c.Identity, c.From, c.To)
	if c.AfterFirstAtx {
		text += " after its first ATX"
	}
	switch {
	case c.From == 0:
		return fmt.Sprintf("%s: has no data yet, and gets %d units", c.Identity, c.To)
	case c.From == c.To:
		return fmt.Sprintf("%s: retains its %d units", c.Identity, c.To)
	case c.To < c.From:
		return fmt.Sprintf("%s; deletes the last %s of labels in %s", text, humanize.IBytes(c.Bytes), c.Location)
	}
	return fmt.Sprintf("%s; adds %s of labels in %s", text, humanize.IBytes(c.Bytes), c.Location)
}
