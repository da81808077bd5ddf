package farmcmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

// Worker returns the command worker.
func Worker(ui *terminal.UI) *cobra.Command {
	return command.Parent(ui, "worker", "invite, drain and revoke a farm's machines",
		`Manages the storage, GPU and k2pow workers of a running node. The node must have a --worker-listener. A
single-process node has a built-in worker named sole.`,
		workerList(ui), workerTasks(ui), workerInvite(ui), workerDrain(ui), workerRevoke(ui), workerAdmit(ui))
}

func workerInvite(ui *terminal.UI) *cobra.Command {
	var roleName string
	var dryRun bool
	c := nodeapi.Command(ui, "invite NAME", "print the join command for a new machine",
		func(ctx context.Context, c *grpc.ClientConn, args []string) (*pb.Change, error) {
			role := pb.WorkerRoleNamed(roleName)
			if role == pb.WorkerRole_WORKER_ROLE_UNSPECIFIED {
				return nil, command.Usagef("--role: %q, expected storage, gpu or k2pow", roleName)
			}
			return pb.NewActionServiceClient(c).InviteWorker(ctx, &pb.InviteWorkerRequest{
				Name: args[0], Role: role, DryRun: dryRun,
			})
		},
		func(t *terminal.Table, invitation *pb.Change) {
			render.Effects(ui.Stderr, invitation.Effects)
			if dryRun {
				render.Outcome(t, nil)
				return
			}
			fmt.Fprintln(ui.Stdout, invitation.Command) // a table would break it into lines
		})
	c.Long = `Prints a command to run on the new machine. It contains a single-use token that is valid for one
day. The machine receives a certificate bound to its NAME and role, and renews it automatically. Only the
command is written to standard output.`
	c.Flags().StringVar(&roleName, "role", "storage", "worker `role`: storage, gpu or k2pow")
	c.Flags().BoolVar(&dryRun, "dry-run", false, "only show whether an invitation or a machine would be replaced")
	return c
}

func workerRevoke(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "revoke WORKER [flags]", Short: "lock out a machine",
		Long: `Immediately disconnects all workers on a server. The server cannot rejoin in any role until you
run "smeshery worker admit". The command asks for confirmation if any identity has data there.`,
	}
	return nodeapi.WithChange(ui, c, 1, 1,
		func(ctx context.Context, c pb.ActionServiceClient, args []string, step nodeapi.Step) (nodeapi.Change, error) {
			return c.RevokeWorker(ctx, &pb.RevokeWorkerRequest{
				Name: args[0], DryRun: step.DryRun, Confirmation: step.Confirmation,
			})
		})
}

func workerAdmit(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "admit NAME [flags]", Short: "allow a revoked machine to be invited again",
		Long: `Lifts a server's revocation. Its old keys stay invalid, so you must invite its workers again. In
Kubernetes, the operator invites them.`,
	}
	return nodeapi.WithChange(ui, c, 1, 1,
		func(ctx context.Context, c pb.ActionServiceClient, args []string, step nodeapi.Step) (nodeapi.Change, error) {
			return c.AdmitWorker(ctx, &pb.AdmitWorkerRequest{
				Name: args[0], DryRun: step.DryRun, Confirmation: step.Confirmation,
			})
		})
}
