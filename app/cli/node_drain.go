package cli

import (
	"context"
	"fmt"
	"io"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

func nodeDrain(e *env) *cobra.Command {
	c := &cobra.Command{
		Use: "drain DISK [flags]", Short: "move the identities of a disk to other disks",
		Long: `Has a running node move all identities of a disk to disks with room. DISK is a name from
"smeshery node disks", which also shows the progress.

Data is copied and verified if the disk can be read and its machine has room. Otherwise it is
initialized again, and the command asks first. An identity proves from the old disk until its new
data is verified. Nothing is deleted there.`,
	}
	n := newNodeClient(e, c.Flags(), dataDirFlag(c.Flags()))
	r := &pb.DrainDiskRequest{DryRun: true}
	c.Flags().BoolVar(&n.asJSON, "json", false, "print the reply as JSON")
	c.Flags().BoolVar(&r.Cancel, "cancel", false, "end the drain, and use the disk again")
	dryRun := c.Flags().Bool("dry-run", false, "only show what the drain would do")
	yes := c.Flags().Bool("yes", false, "initialize data again without a question")
	return withArgs(c, 1, 1, func(ctx context.Context, args []string) error {
		r.Disk = args[0]
		reply, err := act(ctx, n, pb.ActionServiceClient.DrainDisk, r)
		if err == nil && !*dryRun {
			if err = confirm(e, *yes || reply.Initialized == 0, drainForecast(reply)); err == nil {
				r.DryRun = false
				reply, err = act(ctx, n, pb.ActionServiceClient.DrainDisk, r)
			}
		}
		if err != nil {
			return err
		}
		return n.print(reply, func(w io.Writer) {
			if !r.Cancel {
				fmt.Fprintln(w, drainForecast(reply))
			}
			showOutcome(w, reply.Action)
		})
	})
}

func drainForecast(r *pb.DrainDiskResponse) string {
	text := fmt.Sprintf("%d identities are copied, %d are initialized again, and %d wait for a disk with room.",
		r.Copied, r.Initialized, r.WithoutRoom)
	if r.Obstacle != "" {
		text += fmt.Sprintf(" This keeps the disk from being removed: %q", r.Obstacle)
	}
	return text
}

func drainText(d *pb.Disk) string {
	p := d.Drain
	if d.DrainObstacle != "" {
		return fmt.Sprintf("draining: %s, do not remove it: %s", progressText(p), d.DrainObstacle)
	}
	if p.Done == p.Total {
		return "drained: it can be removed"
	}
	return fmt.Sprintf("draining: %s, %s left", progressText(p), humanize.IBytes(p.Total-p.Done))
}
