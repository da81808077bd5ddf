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
	return command.Parent(ui, "worker", "invite, drain and revoke the machines of a farm",
		`Manages the storage, GPU and k2pow workers of a running node, which needs a --worker-listener.
A node in one process has a worker of its own, whose name is sole.`,
		workerList(ui), workerTasks(ui), workerInvite(ui), workerDrain(ui), workerRevoke(ui), workerAdmit(ui))
}

func workerInvite(ui *terminal.UI) *cobra.Command {
	var roleName string
	c := nodeapi.Command(ui, "invite NAME", "print the command with which a machine joins",
		func(ctx context.Context, c *grpc.ClientConn, args []string) (*pb.Change, error) {
			role := pb.WorkerRoleNamed(roleName)
			if role == pb.WorkerRole_WORKER_ROLE_UNSPECIFIED {
				return nil, command.Usagef("--role: %q, expected storage, gpu or k2pow", roleName)
			}
			return pb.NewActionServiceClient(c).InviteWorker(ctx, &pb.InviteWorkerRequest{Name: args[0], Role: role})
		},
		func(_ *terminal.Table, invitation *pb.Change) {
			render.Effects(ui.Stderr, invitation.Effects)
			fmt.Fprintln(ui.Stdout, invitation.Command) // a table would break it into lines
		})
	c.Long = `Prints one command for the new machine. Its token works once, within a day. The machine gets a certificate
that fixes its NAME and its role, and renews it by itself. Only the command goes to the standard output.`
	c.Flags().StringVar(&roleName, "role", "storage", "`role` of the worker: storage, gpu or k2pow")
	return c
}

func workerRevoke(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "revoke WORKER [flags]", Short: "lock a machine out",
		Long: `Disconnects all workers of a server at once. The server cannot return in any role until you run
"smeshery worker admit". The command asks first if identities have their data there.`,
	}
	return nodeapi.WithChange(ui, c, 1, 1,
		func(ctx context.Context, c pb.ActionServiceClient, args []string, dryRun bool) (nodeapi.Change, error) {
			return c.RevokeWorker(ctx, &pb.RevokeWorkerRequest{Name: args[0], DryRun: dryRun})
		})
}

func workerAdmit(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "admit NAME [flags]", Short: "let a revoked machine be invited again",
		Long: `Ends the revocation of a server. Its old keys stay invalid, so invite its workers again afterwards.
In Kubernetes, the operator invites them.`,
	}
	return nodeapi.WithChange(ui, c, 1, 1,
		func(ctx context.Context, c pb.ActionServiceClient, args []string, dryRun bool) (nodeapi.Change, error) {
			return c.AdmitWorker(ctx, &pb.AdmitWorkerRequest{Name: args[0], DryRun: dryRun})
		})
}
