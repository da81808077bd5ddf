package completion

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"google.golang.org/grpc"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
)

// identitiesPerEnd is how many identities are offered from each end of a long list.
const identitiesPerEnd = 500

// identities reads both ends of the list, because a shell inserts the letters that all offered names have in common.
func identities(ctx context.Context, node *nodeapi.Client, prefix string) (names []string) {
	err := node.Call(ctx, func(ctx context.Context, conn *grpc.ClientConn) error {
		for _, order := range []string{"name", "-name"} {
			request := &pb.ListIdentitiesRequest{Query: prefix, Sort: order, Limit: identitiesPerEnd}
			page, err := pb.NewNodeServiceClient(conn).ListIdentities(ctx, request)
			for _, identity := range page.GetIdentities() {
				names = append(names, identity.Name)
			}
			if err != nil || page.Total <= identitiesPerEnd {
				return err
			}
		}
		return nil
	})
	if errors.Is(err, nodeapi.ErrNoNode) {
		return keyFiles(*node.Dir)
	}
	return names
}

// keyFiles returns the names of the key files in a data directory, without reading a key.
func keyFiles(dir string) (names []string) {
	entries, _ := os.ReadDir(filepath.Join(dir, keyfile.Dir)) // without the directory there are none
	for _, entry := range entries {
		if strings.HasSuffix(entry.Name(), ".key") {
			names = append(names, keyfile.NameOf(entry.Name()))
		}
	}
	return names
}

// ask returns the reply of a node, or nil after any error. An error must not disturb the line that a person types.
func ask[Reply any](
	ctx context.Context, node *nodeapi.Client, call func(context.Context, *grpc.ClientConn) (*Reply, error),
) (reply *Reply) {
	_ = node.Call(ctx, func(ctx context.Context, conn *grpc.ClientConn) (err error) {
		reply, err = call(ctx, conn)
		return err
	})
	return reply
}

func disks(ctx context.Context, node *nodeapi.Client, _ string) (names []string) {
	work := ask(ctx, node, func(ctx context.Context, conn *grpc.ClientConn) (*pb.Work, error) {
		return pb.NewNodeServiceClient(conn).GetWork(ctx, new(pb.GetWorkRequest))
	})
	for _, disk := range work.GetDisks() {
		names = append(names, disk.Place)
	}
	return names
}

func workers(ctx context.Context, node *nodeapi.Client, _ string) (names []string) {
	list := ask(ctx, node, func(ctx context.Context, conn *grpc.ClientConn) (*pb.ListWorkersResponse, error) {
		return pb.NewActionServiceClient(conn).ListWorkers(ctx, new(pb.ListWorkersRequest))
	})
	for _, worker := range list.GetWorkers() {
		names = append(names, cmp.Or(worker.Name, contract.SoleProcess))
	}
	return names
}

func schedules(ctx context.Context, node *nodeapi.Client, _ string) (names []string) {
	status := ask(ctx, node, func(ctx context.Context, conn *grpc.ClientConn) (*pb.Status, error) {
		return pb.NewNodeServiceClient(conn).GetStatus(ctx, new(pb.GetStatusRequest))
	})
	for _, schedule := range status.GetSchedules() {
		names = append(names, schedule.Name)
	}
	return names
}
