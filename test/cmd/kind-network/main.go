// Command kind-network is `make kind` and `make kind-status`. See deploy/kind/README.md.
package main

import (
	"flag"
	"fmt"
	"os"

	"github.com/smeshery/smeshery/test/e2e/kind"
)

func main() {
	nodes := flag.Int("nodes", 6, "the `number` of nodes of a new network")
	status := flag.Bool("status", false, "only show and compare the nodes")
	flag.Parse()
	var out terminal
	switch {
	case *status:
		kind.Network{Cluster: kind.Open(out)}.Status()
	case *nodes < kind.MinNodes:
		out.Fatalf("%d nodes, expected at least %d", *nodes, kind.MinNodes)
	default:
		network := kind.Network{Cluster: kind.Open(out).Start()}
		network.Up(*nodes)
		network.Status()
	}
}

// terminal implements kind.Reporter.
type terminal struct{}

func (terminal) Helper() {}

func (terminal) Logf(format string, args ...any) { fmt.Printf(format+"\n", args...) }

func (terminal) Fatalf(format string, args ...any) {
	fmt.Fprintf(os.Stderr, "kind: "+format+"\n", args...)
	os.Exit(1)
}
