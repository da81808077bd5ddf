package testnet

import (
	"errors"
	"fmt"
	"strings"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/platform/process"
)

var errAttached = errors.New("this network's nodes run elsewhere, and can only be observed")

// Attach returns a network whose nodes run elsewhere, for Status, Compare and Serve. dir is for its socket, and file is
// its configuration. nodes are NAME=HOST:PORT of public APIs that include the service smeshery_status.
// prometheus is the URL of a server that scrapes them; it may be empty.
func Attach(dir, file, prometheus string, nodes []string) (*Network, error) {
	params, err := paramsOf(config.Input{Path: file})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	n := &Network{Plan: &Plan{params: params}, dir: dir, attached: true}
	n.prometheus = strings.TrimSuffix(prometheus, "/")
	for _, text := range nodes {
		name, address, ok := strings.Cut(text, "=")
		incomplete := !ok || name == "" || address == ""
		if incomplete {
			return nil, fmt.Errorf("--node: %q, expected NAME=HOST:PORT", text)
		}
		// It counts as running, without a process here.
		n.nodes = append(n.nodes, &Member{
			Node: Node{Name: name, Public: address}, Process: new(process.Process), cancel: func() {},
		})
	}
	return n, nil
}
