package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/platform/mtls"
)

// nodeTimeout is longer than any action.
const nodeTimeout = 6 * time.Minute

// errNoNode is the error of a data directory whose node does not answer.
var errNoNode = errors.New("no node is running")

// nodeClient has the flags with which a command reaches a node's smeshery.v1.
type nodeClient struct {
	*env
	set    *pflag.FlagSet
	api    string
	dir    *string
	files  mtls.Files
	asJSON bool
}

func nodeCommand(e *env) *cobra.Command {
	return e.parent("node", "inspect and change a running node",
		"Does what the console does, over the node's API. Actions are written to the audit.",
		slices.Concat(nodeQueries(e), nodeActions(e))...)
}

// newNodeClient adds its flags to those of a command, whose --data-dir is dir.
func newNodeClient(e *env, set *pflag.FlagSet, dir *string) *nodeClient {
	n := &nodeClient{env: e, set: set, dir: dir}
	set.StringVar(&n.api, "api", "", "`address` of the node's private API; default is the socket in --data-dir")
	set.StringVar(&n.files.CA, "ca-cert", "", "`file` with the authority of the node's certificate, for mTLS at --api")
	set.StringVar(&n.files.Cert, "cert", "", "`file` with the operator's certificate")
	set.StringVar(&n.files.Key, "key", "", "`file` with its key")
	return n
}

// nodeMethod calls the API with the arguments of a command.
type nodeMethod[T any] func(context.Context, *grpc.ClientConn, []string) (T, error)

// nodeCall returns a command that calls a method and shows its reply. Its arguments are the words of
// use after the first; those in brackets are optional, and empty if they are missing.
func nodeCall[T proto.Message](
	e *env, use, summary string, call nodeMethod[T], show func(io.Writer, T),
) *cobra.Command {
	return nodeCallOr(e, use, summary, call, show, nil)
}

// nodeCallOr is nodeCall for a command that also works without a running node, with stopped.
func nodeCallOr[T proto.Message](
	e *env, use, summary string, call nodeMethod[T], show func(io.Writer, T), stopped func(*nodeClient, []string) error,
) *cobra.Command {
	c := &cobra.Command{Use: use, Short: summary}
	n := newNodeClient(e, c.Flags(), dataDirFlag(c.Flags()))
	c.Flags().BoolVar(&n.asJSON, "json", false, "print the reply as JSON")
	most := strings.Count(use, " ")
	return withArgs(c, most-strings.Count(use, "["), most, func(ctx context.Context, args []string) error {
		all := make([]string, most)
		copy(all, args)
		var reply T
		err := n.call(ctx, func(ctx context.Context, conn *grpc.ClientConn) (err error) {
			reply, err = call(ctx, conn, all)
			return err
		})
		switch {
		case errors.Is(err, errNoNode) && stopped != nil:
			return stopped(n, all)
		case err != nil:
			return err
		}
		return n.print(reply, func(w io.Writer) { show(w, reply) })
	})
}

// call runs do on a connection to the node. Without --api the error may be errNoNode, and then nothing was sent.
func (n *nodeClient) call(ctx context.Context, do func(context.Context, *grpc.ClientConn) error) error {
	ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
	defer cancel()
	dial := n.dial
	if n.api == "" {
		dial = n.dialSocket
	}
	ctx, conn, err := dial(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := do(ctx, conn); err != nil {
		return n.explain(err)
	}
	return nil
}

// largestReply lets the node's limit decide, which is a setting.
var largestReply = grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxDocument))

// dialSocket connects to the node of the data directory.
func (n *nodeClient) dialSocket(ctx context.Context) (context.Context, *grpc.ClientConn, error) {
	if n.files != (mtls.Files{}) {
		return nil, nil, usagef("--ca-cert, --cert and --key need --api")
	}
	if err := findDataDir(n.set); err != nil {
		return nil, nil, err
	}
	dial := func(ctx context.Context, _ string) (net.Conn, error) {
		return hostos.AtSocket(datadir.Socket(*n.dir), func(path string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", path)
		})
	}
	switch probe, err := dial(ctx, ""); {
	case errors.Is(err, fs.ErrPermission):
		return nil, nil, fmt.Errorf("%w; run the command as the node's user", err)
	case err != nil:
		return nil, nil, fmt.Errorf("%w in %s; start it, wait until it has started, or name another with --data-dir "+
			"or --api", errNoNode, *n.dir)
	default:
		_ = probe.Close()
	}
	conn, err := grpc.NewClient("passthrough:///node", largestReply,
		grpc.WithContextDialer(dial), grpc.WithTransportCredentials(insecure.NewCredentials()))
	return ctx, conn, err
}

func (n *nodeClient) print(reply proto.Message, show func(io.Writer)) error {
	s, _ := reply.(*pb.Status)
	well := len(s.GetProblems()) == 0
	if n.asJSON {
		_, err := fmt.Fprintln(n.stdout,
			protojson.MarshalOptions{Multiline: true, EmitDefaultValues: true}.Format(reply))
		return verdict(well, err)
	}
	table := n.table()
	show(table)
	return verdict(well, table.Flush())
}

// dial connects to --api. It returns a context with the token if there is one.
func (n *nodeClient) dial(ctx context.Context) (context.Context, *grpc.ClientConn, error) {
	transport := insecure.NewCredentials()
	if n.files != (mtls.Files{}) {
		host, _, _ := net.SplitHostPort(n.api)
		config, err := n.files.LoadClient(host)
		if err != nil {
			return nil, nil, fmt.Errorf("--ca-cert, --cert and --key: %w", err)
		}
		transport = credentials.NewTLS(config)
	} else if to, err := net.ResolveTCPAddr("tcp", n.api); err == nil &&
		to.IP.IsLoopback() { // a token never leaves the machine
		if err := findDataDir(n.set); err != nil {
			return nil, nil, err
		}
		token, err := os.ReadFile(filepath.Join(*n.dir, datadir.TokenFile))
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // the node may need none
			return nil, nil, fmt.Errorf("--data-dir: %w", err)
		}
		ctx = metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+strings.TrimSpace(string(token)))
	}
	conn, err := grpc.NewClient(n.api, largestReply, grpc.WithTransportCredentials(transport))
	return ctx, conn, err
}

func (n *nodeClient) explain(err error) error {
	switch s := status.Convert(err); s.Code() {
	case codes.Unauthenticated:
		return usagef("--data-dir does not have the %s of the node at %s", datadir.TokenFile, n.api)
	case codes.Unimplemented:
		return usagef("--api %s does not serve smeshery.v1; expected the node's private listener", n.api)
	case codes.Unavailable:
		if n.api != "" { // a refused certificate may show only as EOF
			return fmt.Errorf("node at %s: %s; if it requires mTLS, also check --ca-cert, --cert and --key",
				n.api, s.Message())
		}
		return fmt.Errorf("node at %s: %s", *n.dir, s.Message())
	default:
		return errors.New(s.Message())
	}
}
