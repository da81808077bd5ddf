package nodeapi

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/client"
)

// nodeTimeout is longer than any action.
const nodeTimeout = 6 * time.Minute

// ErrNoNode is the error of a data directory whose node does not answer.
var ErrNoNode = errors.New("no node is running")

// ErrTLSWithoutAPI is the error for the flags of TLSFlags without an address.
var ErrTLSWithoutAPI = command.Usagef("--ca-cert, --cert and --key need --api")

// Client has the flags with which a command reaches a node's smeshery.v1.
type Client struct {
	*terminal.UI
	set   *pflag.FlagSet
	files client.TLS
	// API, Dir and AsJSON are the values of --api, --data-dir and --json.
	API    string
	Dir    *string
	AsJSON bool
}

// NewClient adds its flags to the flags of a command, whose --data-dir is dir.
func NewClient(ui *terminal.UI, set *pflag.FlagSet, dir *string) *Client {
	n := &Client{UI: ui, set: set, Dir: dir}
	set.StringVar(&n.API, "api", "", "`address` of the node's private API; default is the socket in --data-dir")
	TLSFlags(set, &n.files)
	return n
}

// TLSFlags adds the flags for TLS at --api.
func TLSFlags(set *pflag.FlagSet, files *client.TLS) {
	set.StringVar(&files.CAFile, "ca-cert", "", "CA certificate `file` for TLS connections to --api")
	set.StringVar(&files.CertFile, "cert", "", "client certificate `file` for mTLS")
	set.StringVar(&files.KeyFile, "key", "", "client private key `file`")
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
	files := client.TLS{CAFile: value("ca-cert"), CertFile: value("cert"), KeyFile: value("key")}
	return &Client{set: set, files: files, API: value("api"), Dir: new(value("data-dir"))}, true
}

// Method calls the API with the arguments of a command.
type Method[T any] func(context.Context, *grpc.ClientConn, []string) (T, error)

// Command returns a command that calls a method and shows its reply. Its arguments are the words of
// use after the first; those in brackets are optional, and empty if they are missing. If an ellipsis follows the last
// one, it can be repeated, and is left out if it is missing.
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
	n := ClientFor(ui, c)
	c.Flags().BoolVar(&n.AsJSON, "json", false, "print the response as JSON")
	// Each word of the usage after the command's name is an argument, and brackets mark the optional ones.
	words := strings.Count(use, " ") - strings.Count(use, " …")
	fixed, most := words, words
	if strings.Contains(use, "…") {
		fixed, most = words-1, command.Many
	}
	return command.WithArgs(c, words-strings.Count(use, "["), most, func(ctx context.Context, args []string) error {
		all := make([]string, max(fixed, len(args))) // optional arguments that are missing stay empty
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
	conn, err := n.connect(ctx)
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

// connect connects to --api, or else to the node of the data directory.
func (n *Client) connect(ctx context.Context) (*grpc.ClientConn, error) {
	hasCertificate := n.files != client.TLS{}
	if n.API == "" {
		if hasCertificate {
			return nil, ErrTLSWithoutAPI
		}
		return DialSocket(ctx, n.set, n.Dir)
	}
	if !hasCertificate && isLoopback(n.API) {
		return n.connectWithToken()
	}
	conn, err := client.New(client.Config{Address: n.API, TLS: n.files}, largestReply)
	if errors.Is(err, client.ErrCertificate) {
		return nil, fmt.Errorf("--ca-cert, --cert and --key: %w", err)
	}
	return conn, err
}

func isLoopback(address string) bool {
	resolved, err := net.ResolveTCPAddr("tcp", address)
	return err == nil && resolved.IP.IsLoopback()
}

// connectWithToken connects to --api with the token of the data directory.
func (n *Client) connectWithToken() (*grpc.ClientConn, error) {
	if err := nodeconfig.FindDataDir(n.set); err != nil {
		return nil, err
	}
	tokenFile := filepath.Join(*n.Dir, datadir.TokenFile)
	conn, err := client.New(client.Config{Address: n.API, TokenFile: tokenFile}, largestReply)
	if errors.Is(err, fs.ErrNotExist) { // the node may need none
		return client.New(client.Config{Address: n.API}, largestReply)
	}
	if errors.Is(err, client.ErrToken) {
		return nil, fmt.Errorf("--data-dir: %w", err)
	}
	return conn, err
}

// DialSocket connects to the node of a data directory. dir is the value of --data-dir in set, and is set if it is
// empty.
func DialSocket(ctx context.Context, set *pflag.FlagSet, dir *string) (*grpc.ClientConn, error) {
	if err := nodeconfig.FindDataDir(set); err != nil {
		return nil, err
	}
	conn, err := client.DialSocket(ctx, datadir.Socket(*dir), largestReply)
	if err != nil && IsKubectl(ctx) {
		return nil, errNoGateway
	}
	if errors.Is(err, fs.ErrPermission) {
		return nil, fmt.Errorf("%w; run the command as the node's user", err)
	}
	if err != nil {
		return nil, noNodeIn(*dir)
	}
	return conn, nil
}

func noNodeIn(dir string) error {
	if failure := datadir.LastFailure(dir); failure != "" {
		return fmt.Errorf("%w in %s; its last process exited %s", ErrNoNode, dir, failure)
	}
	return fmt.Errorf("%w in %s; start it, wait until it has started, or specify another node with --data-dir or --api",
		ErrNoNode, dir)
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
