package nodecmd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/platform/bundle"
	"github.com/smeshery/smeshery/internal/platform/version"
)

const (
	// queryTimeout keeps a hung database from stopping a support bundle.
	queryTimeout = 15 * time.Second
	// logTail is how many bytes of the log file a support bundle has.
	logTail = 2 << 20
)

// collect fills a support bundle. It fails only if there is neither a node nor its log.
func collect(ctx context.Context, node *nodeapi.Client, b *bundle.Bundle) error {
	build := version.Get()
	b.Add("version.txt", fmt.Appendf(nil, "smeshery %s\ncommit %s\n", build.Version, build.Commit))
	nodeErr := node.Call(ctx, func(ctx context.Context, conn *grpc.ClientConn) error {
		addState(ctx, conn, b)
		b.NoteMissing("a part of processes/", addProcesses(ctx, conn, b))
		return nil
	})
	b.NoteMissing("the node's state", nodeErr)
	if node.API != "" || *node.Dir == "" {
		return cmp.Or(nodeErr, ctx.Err())
	}
	// Unlike the memory of a process, the file has the lines from before a crash.
	err := addLogFile(b, filepath.Join(*node.Dir, datadir.LogFile))
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) {
		return cmp.Or(nodeErr, ctx.Err())
	}
	b.NoteMissing(datadir.LogFile, err)
	return ctx.Err()
}

func addState(ctx context.Context, conn *grpc.ClientConn, b *bundle.Bundle) {
	node := pb.NewNodeServiceClient(conn)
	actions := pb.NewActionServiceClient(conn)
	addReply(ctx, b, "status.json", node.GetStatus, new(pb.GetStatusRequest))
	addReply(ctx, b, "work.json", node.GetWork, new(pb.GetWorkRequest))
	addReply(ctx, b, "identities.json", node.ListIdentities, new(pb.ListIdentitiesRequest))
	addReply(ctx, b, "attention.json", node.ListIdentities, &pb.ListIdentitiesRequest{State: "attention"})
	addReply(ctx, b, "peers.json", node.ListPeers, new(pb.ListPeersRequest))
	addReply(ctx, b, "audit.json", actions.ListActions, new(pb.ListActionsRequest))
}

func addReply[Request any, Reply proto.Message](
	ctx context.Context, b *bundle.Bundle, name string,
	call func(context.Context, Request, ...grpc.CallOption) (Reply, error), request Request,
) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	reply, err := call(ctx, request)
	if err != nil {
		b.NoteMissing(name, err)
		return
	}
	b.Add(name, []byte(protojson.Format(reply)))
}

func addProcesses(ctx context.Context, conn *grpc.ClientConn, b *bundle.Bundle) error {
	stream, err := pb.NewSupportServiceClient(conn).CollectDiagnostics(ctx, new(pb.CollectDiagnosticsRequest))
	if err != nil {
		return err
	}
	for {
		file, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		b.Add(file.Path, file.Content)
	}
}

func addLogFile(b *bundle.Bundle, path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	start := max(0, info.Size()-logTail)
	tail, err := io.ReadAll(io.NewSectionReader(f, start, logTail))
	if start > 0 { // the end of a URL would not be redacted without its beginning
		_, tail, _ = bytes.Cut(tail, []byte("\n"))
	}
	b.Add(datadir.LogFile, tail)
	return err
}
