package cli

import (
	"cmp"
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
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/node/datadir"
	"github.com/smeshery/smeshery/internal/platform/mtls"
)

// nodeTimeout is longer than any action.
const nodeTimeout = 6 * time.Minute

// nodeClient has the flags with which commands reach a node's smeshery.v1.
type nodeClient struct {
	*env
	api, dir string
	files    mtls.Files
	asJSON   bool
}

func nodeCommand(e *env) *cobra.Command {
	n := &nodeClient{env: e}
	return e.parent("node", "inspect and change a running node", "Does what the console does, over the private API. Actions are written to the audit.",
		slices.Concat(n.queries(), n.actions())...)
}

// nodeCall returns a command that calls a method and shows its reply. Its arguments are the words of
// use after the first; those in brackets are optional, and empty if they are missing.
func nodeCall[T proto.Message](n *nodeClient, use, summary string, call func(context.Context, *grpc.ClientConn, []string) (T, error), show func(io.Writer, T)) *cobra.Command {
	c := &cobra.Command{Use: use, Short: summary}
	set := c.Flags()
	set.StringVar(&n.api, "api", "127.0.0.1:10093", "`address` of the node's private API")
	set.StringVar(&n.dir, "data-dir", "", "`directory` with the node's token; default ~/smeshery/standalone")
	set.StringVar(&n.files.CA, "ca-cert", "", "`file` with the authority of the node's certificate, for --private-api-auth=mtls")
	set.StringVar(&n.files.Cert, "cert", "", "`file` with the operator's certificate")
	set.StringVar(&n.files.Key, "key", "", "`file` with its key")
	set.BoolVar(&n.asJSON, "json", false, "print the reply as JSON")
	return n.withRun(c, func(ctx context.Context, args []string) (int, error) {
		all := make([]string, strings.Count(use, " "))
		if copy(all, args) < len(args) || len(args) < len(all)-strings.Count(use, "[") {
			return exitError, usagef("%d arguments, expected %s", len(args), use)
		}
		if slices.Contains(args, "") { // an unset variable must not select the whole node
			return exitError, usagef("an argument is empty, expected %s", use)
		}
		ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
		defer cancel()
		ctx, conn, err := n.dial(ctx)
		if err != nil {
			return exitError, err
		}
		defer conn.Close()
		reply, err := call(ctx, conn, all)
		if err != nil {
			return exitError, n.explain(err)
		}
		return n.print(reply, func(w io.Writer) { show(w, reply) })
	})
}

func (n *nodeClient) print(reply proto.Message, show func(io.Writer)) (code int, err error) {
	if s, ok := reply.(*pb.Status); ok && len(s.Problems) > 0 {
		code = exitDifferent
	}
	if n.asJSON {
		_, err = fmt.Fprintln(n.stdout, protojson.MarshalOptions{Multiline: true, EmitDefaultValues: true}.Format(reply))
		return code, err
	}
	table := tabwriter.NewWriter(n.stdout, 0, 0, 2, ' ', 0)
	show(table)
	return code, table.Flush()
}

// dial returns a connection, and a context with the token if there is one.
func (n *nodeClient) dial(ctx context.Context) (context.Context, *grpc.ClientConn, error) {
	transport := insecure.NewCredentials()
	if n.files != (mtls.Files{}) {
		host, _, _ := net.SplitHostPort(n.api)
		config, err := n.files.LoadClient(host)
		if err != nil {
			return nil, nil, fmt.Errorf("--ca-cert, --cert and --key: %w", err)
		}
		transport = credentials.NewTLS(config)
	} else if to, err := net.ResolveTCPAddr("tcp", n.api); err == nil && to.IP.IsLoopback() { // a token never leaves the machine
		home, _ := os.UserHomeDir()
		token, err := os.ReadFile(filepath.Join(cmp.Or(n.dir, filepath.Join(home, "smeshery", "standalone")), datadir.TokenFile))
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // the node may need none
			return nil, nil, fmt.Errorf("--data-dir: %w", err)
		}
		ctx = metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+strings.TrimSpace(string(token)))
	}
	conn, err := grpc.NewClient(n.api, grpc.WithTransportCredentials(transport))
	return ctx, conn, err
}

func (n *nodeClient) explain(err error) error {
	switch s := status.Convert(err); s.Code() {
	case codes.Unauthenticated:
		return usagef("--data-dir does not have the %s of the node at %s", datadir.TokenFile, n.api)
	case codes.Unimplemented:
		return usagef("--api %s does not serve smeshery.v1; expected the node's private listener", n.api)
	case codes.Unavailable:
		return fmt.Errorf("--api %s: %s", n.api, s.Message())
	default:
		return errors.New(s.Message())
	}
}
