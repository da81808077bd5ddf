package nodeapi

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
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
	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/platform/mtls"
)

// nodeTimeout is longer than any action.
const nodeTimeout = 6 * time.Minute

// ErrNoNode is the error of a data directory whose node does not answer.
var ErrNoNode = errors.New("no node is running")

// Client has the flags with which a command reaches a node's smeshery.v1.
type Client struct {
	*terminal.UI
	set   *pflag.FlagSet
	files mtls.Files
	// API, Dir and AsJSON are the values of --api, --data-dir and --json.
	API    string
	Dir    *string
	AsJSON bool
}

// NewClient adds its flags to the flags of a command, whose --data-dir is dir.
func NewClient(ui *terminal.UI, set *pflag.FlagSet, dir *string) *Client {
	n := &Client{UI: ui, set: set, Dir: dir}
	set.StringVar(&n.API, "api", "", "`address` of the node's private API; default is the socket in --data-dir")
	set.StringVar(&n.files.CA, "ca-cert", "", "`file` with the authority of the node's certificate, for mTLS at --api")
	set.StringVar(&n.files.Cert, "cert", "", "`file` with the operator's certificate")
	set.StringVar(&n.files.Key, "key", "", "`file` with its key")
	return n
}

// ClientOf returns a client for the parsed flags of a command. It reports false if the command cannot name a node.
func ClientOf(set *pflag.FlagSet) (*Client, bool) {
	if set.Lookup("data-dir") == nil {
		return nil, false
	}
	if err := nodeconfig.FindDataDir(set); err != nil {
		return nil, false
	}
	value := func(name string) string {
		text, _ := set.GetString(name) // a flag that the command lacks is empty
		return text
	}
	files := mtls.Files{CA: value("ca-cert"), Cert: value("cert"), Key: value("key")}
	return &Client{set: set, files: files, API: value("api"), Dir: new(value("data-dir"))}, true
}

// Method calls the API with the arguments of a command.
type Method[T any] func(context.Context, *grpc.ClientConn, []string) (T, error)

// Command returns a command that calls a method and shows its reply. Its arguments are the words of
// use after the first; those in brackets are optional, and empty if they are missing.
func Command[T proto.Message](
	ui *terminal.UI, use, summary string, call Method[T], show func(*terminal.Table, T),
) *cobra.Command {
	return CommandOrStopped(ui, use, summary, call, show, nil)
}

// CommandOrStopped is like Command, but calls stopped if no node is running.
func CommandOrStopped[T proto.Message](
	ui *terminal.UI, use, summary string, call Method[T], show func(*terminal.Table, T),
	stopped func(*Client, []string) error,
) *cobra.Command {
	c := &cobra.Command{Use: use, Short: summary}
	n := NewClient(ui, c.Flags(), nodeconfig.DataDirFlag(c.Flags()))
	c.Flags().BoolVar(&n.AsJSON, "json", false, "print the reply as JSON")
	// Each word of the usage after the command's name is an argument, and brackets mark the optional ones.
	most := strings.Count(use, " ")
	optional := strings.Count(use, "[")
	return command.WithArgs(c, most-optional, most, func(ctx context.Context, args []string) error {
		all := make([]string, most) // optional arguments that are missing stay empty
		copy(all, args)
		var reply T
		err := n.Call(ctx, func(ctx context.Context, conn *grpc.ClientConn) (err error) {
			reply, err = call(ctx, conn, all)
			return err
		})
		switch {
		case errors.Is(err, ErrNoNode) && stopped != nil:
			return stopped(n, all)
		case err != nil:
			return err
		}
		return n.Print(reply, func(t *terminal.Table) { show(t, reply) })
	})
}

// Call runs do on a connection to the node. Without --api the error may be ErrNoNode, and then nothing was sent.
func (n *Client) Call(ctx context.Context, do func(context.Context, *grpc.ClientConn) error) error {
	ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
	defer cancel()
	return n.Stream(ctx, do)
}

// Stream is Call without a timeout, for a reply of any length.
func (n *Client) Stream(ctx context.Context, do func(context.Context, *grpc.ClientConn) error) error {
	dial := n.dial
	if n.API == "" {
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
var largestReply = grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(command.MaxDocument))

// dialSocket connects to the node of the data directory.
func (n *Client) dialSocket(ctx context.Context) (context.Context, *grpc.ClientConn, error) {
	if n.files != (mtls.Files{}) {
		return nil, nil, command.Usagef("--ca-cert, --cert and --key need --api")
	}
	conn, err := DialSocket(ctx, n.set, n.Dir)
	return ctx, conn, err
}

// DialSocket connects to the node of a data directory. dir is the value of --data-dir in set, and is set if it is
// empty.
func DialSocket(ctx context.Context, set *pflag.FlagSet, dir *string) (*grpc.ClientConn, error) {
	if err := nodeconfig.FindDataDir(set); err != nil {
		return nil, err
	}
	dial := func(ctx context.Context, _ string) (net.Conn, error) {
		return hostos.AtSocket(datadir.Socket(*dir), func(path string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", path)
		})
	}
	// gRPC connects only at the first call, so a probe finds out whether a node runs.
	probe, err := dial(ctx, "")
	if errors.Is(err, fs.ErrPermission) {
		return nil, fmt.Errorf("%w; run the command as the node's user", err)
	}
	if err != nil {
		return nil, fmt.Errorf("%w in %s; start it, wait until it has started, or name another with --data-dir "+
			"or --api", ErrNoNode, *dir)
	}
	_ = probe.Close()
	return grpc.NewClient("passthrough:///node", largestReply,
		grpc.WithContextDialer(dial), grpc.WithTransportCredentials(insecure.NewCredentials()))
}

// Print prints a reply as JSON, or as the table that show writes. A status fails the command unless all is well.
func (n *Client) Print(reply proto.Message, show func(*terminal.Table)) error {
	s, _ := reply.(*pb.Status)
	well := render.IsWell(s)
	if n.AsJSON {
		_, err := fmt.Fprintln(n.Stdout,
			protojson.MarshalOptions{Multiline: true, EmitDefaultValues: true}.Format(reply))
		return command.Verdict(well, err)
	}
	table := n.Table()
	show(table)
	return command.Verdict(well, table.Flush())
}

// dial connects to --api: with mTLS if certificates are given, and otherwise without encryption. For an address on
// loopback, the context that it returns carries the token.
func (n *Client) dial(ctx context.Context) (_ context.Context, _ *grpc.ClientConn, err error) {
	transport := insecure.NewCredentials()
	switch {
	case n.files != (mtls.Files{}):
		host, _, _ := net.SplitHostPort(n.API)
		config, err := n.files.LoadClient(host)
		if err != nil {
			return nil, nil, fmt.Errorf("--ca-cert, --cert and --key: %w", err)
		}
		transport = credentials.NewTLS(config)
	case isLoopback(n.API): // a token never leaves the machine
		if ctx, err = n.withToken(ctx); err != nil {
			return nil, nil, err
		}
	}
	conn, err := grpc.NewClient(n.API, largestReply, grpc.WithTransportCredentials(transport))
	return ctx, conn, err
}

func isLoopback(address string) bool {
	resolved, err := net.ResolveTCPAddr("tcp", address)
	return err == nil && resolved.IP.IsLoopback()
}

// withToken returns a context whose calls carry the token of the data directory.
func (n *Client) withToken(ctx context.Context) (context.Context, error) {
	if err := nodeconfig.FindDataDir(n.set); err != nil {
		return nil, err
	}
	token, err := os.ReadFile(filepath.Join(*n.Dir, datadir.TokenFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // the node may need none
		return nil, fmt.Errorf("--data-dir: %w", err)
	}
	return metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+strings.TrimSpace(string(token))), nil
}

func (n *Client) explain(err error) error {
	if _, isUsage := errors.AsType[command.UsageError](err); isUsage {
		return err
	}
	switch s := status.Convert(err); s.Code() {
	case codes.Unauthenticated:
		return command.Usagef("--data-dir does not have the %s of the node at %s", datadir.TokenFile, n.API)
	case codes.Unimplemented:
		return command.Usagef("--api %s does not serve smeshery.v1; expected the node's private listener", n.API)
	case codes.Unavailable:
		if n.API != "" { // a refused certificate may show only as EOF
			return fmt.Errorf("node at %s: %s; if it requires mTLS, also check --ca-cert, --cert and --key",
				n.API, s.Message())
		}
		return fmt.Errorf("node at %s: %s", *n.Dir, s.Message())
	default:
		return errors.New(s.Message())
	}
}
