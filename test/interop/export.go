package interop

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/app/testnet"
	"github.com/smeshery/smeshery/test/statesql"
)

// continueExport starts a new go-spacemesh node on the snapshot of a Smeshery node, and waits until it has applied a
// later layer. The following checks compare its history with the histories of all others.
func (n *checker) continueExport(ctx context.Context, from member) (string, error) {
	home, err := n.export(ctx, from)
	if err != nil {
		return "", err
	}
	layer := n.Params().Clock().LayerAt(time.Now())
	m, err := n.joinIn(ctx, home, testnet.Node{GoSpacemesh: true})
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("go-spacemesh continues the state.sql that Smeshery has filled in layer %d", layer),
		testnet.Await(ctx, func() error { return m.reached(ctx, layer+1) })
}

// export writes the history of a Smeshery node to a state.sql in the directory of the next node, and returns that
// directory.
func (n *checker) export(ctx context.Context, from member) (string, error) {
	home := filepath.Join(n.dir, fmt.Sprintf("node-%d", len(n.Plan.Nodes)+1))
	if err := os.Mkdir(home, 0o711); err != nil {
		return "", err
	}
	return home, statesql.ExportTo(ctx, n.Plan.GoSpacemesh, home, func(empty string) error {
		export := exec.CommandContext(ctx, from.Process.Path, "node", "snapshot", "export", empty,
			"--for-go-spacemesh", "--data-dir", filepath.Join(n.dir, from.Name))
		if out, err := export.CombinedOutput(); err != nil {
			return fmt.Errorf("snapshot export: %w: %s", err, out)
		}
		return nil
	})
}

// joinIn starts the next node, for which export has prepared home.
func (n *checker) joinIn(ctx context.Context, home string, node testnet.Node) (member, error) {
	m, err := n.Join(ctx, node)
	if err == nil && m.Name != filepath.Base(home) {
		err = fmt.Errorf("the snapshot is in %s, but the new node is %s", filepath.Base(home), m.Name)
	}
	return member{m}, err
}
