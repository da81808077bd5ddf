package runcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"strings"
	"time"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
)

// destinationsTimeout is how long the banner waits for a status with the coinbase.
const destinationsTimeout = 5 * time.Second

// printDestinations takes the coinbase from the status, because a command may have replaced the configured one.
func printDestinations(ctx context.Context, out io.Writer, n *node.Node) {
	ctx, cancel := context.WithTimeout(ctx, destinationsTimeout)
	defer cancel()
	printed := false
	_ = n.WatchStatus(ctx, func() bool { return true }, func(status *pb.Status) error { // it returns only our error
		if status.GetDestinations() != nil {
			printed = true
			render.Destinations(status, func(title, text string) { fmt.Fprintf(out, "%-10s %s\n", title, text) })
			cancel()
		}
		return nil
	})
	if !printed {
		fmt.Fprintln(out, `coinbase   not known yet; see "smeshery status"`)
	}
}

// browserURL returns the address at which a browser on this machine reaches a listener. A browser cannot open the
// address of a listener on all interfaces, such as [::]:10088.
func browserURL(listener net.Addr) string {
	host, port, err := net.SplitHostPort(listener.String())
	if err == nil && net.ParseIP(host).IsUnspecified() {
		return "http://" + net.JoinHostPort("127.0.0.1", port)
	}
	return "http://" + listener.String()
}

// printNetwork describes the network and its files.
func printNetwork(out io.Writer, dir *datadir.Dir, nodeCfg *node.Config, log string) {
	p := &nodeCfg.Network
	id := p.Genesis.ID()
	status := "resumed"
	// An import binds a directory to its network before any start. Only a private Postgres leaves a sign of a start.
	hasNeverRun := nodeCfg.DatabaseURL == "" && errors.Is(node.CheckDir(dir.Path, p.Genesis), fs.ErrNotExist)
	if dir.New || hasNeverRun {
		status = "first start"
	}
	fmt.Fprintf(out, "network    %s %x, layers of %v, %d per epoch; %s, genesis %s\n",
		p.Name, id[:], p.LayerDuration, p.LayersPerEpoch, status, terminal.Time(p.Genesis.Time))
	fmt.Fprintf(out, "directory  %s\n", dir.Path)
	fmt.Fprintf(out, "identities %d\n", len(dir.Identities))
	if nodeCfg.WorkerListener != "" {
		fmt.Fprintf(out, "storage    %s; add each storage machine with \"smeshery worker invite NAME\"\n",
			nodeCfg.WorkerListener)
	}
	fmt.Fprintf(out, "logs       %s\n", log)
}

// printAddresses lists the addresses of the node's listeners.
func printAddresses(ctx context.Context, out io.Writer, n *node.Node, nodeCfg *node.Config) {
	if a := n.APIAddr(apigateway.Console); a != nil {
		fmt.Fprintf(out, "console    %s\n", browserURL(a))
	}
	var apis []string
	for _, name := range []string{"public", "private", "tls", "json"} {
		if a := n.APIAddr(name); a != nil {
			apis = append(apis, name+" "+a.String())
		}
	}
	if len(apis) > 0 {
		fmt.Fprintf(out, "API        %s\n", strings.Join(apis, ", "))
	}
	showToken(out, nodeCfg)
	fmt.Fprintf(out, "PoET       %s\n", strings.Join(nodeCfg.Settings.PoetURLs(), ", "))
	if host, err := bus.Request(ctx, n.Bus(), contract.Host(), contract.None{}); err == nil && host.ID != "" {
		for _, a := range host.Known {
			fmt.Fprintf(out, "peers      %s/p2p/%s\n", a, host.ID)
		}
	}
	if a := n.AdminAddr(); a != nil {
		fmt.Fprintf(out, "metrics    http://%s/metrics\n", a)
	}
	fmt.Fprintln(out)
}

// showToken prints the path of the private API's token, if it has one.
func showToken(out io.Writer, nodeCfg *node.Config) {
	if path := nodeCfg.PrivateTokenFile(); path != "" {
		fmt.Fprintf(out, "token      %s, for the private API\n", path)
	}
}
