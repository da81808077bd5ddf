package interop

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/internal/app/tools/testnet"
)

// continueExport starts a new go-spacemesh node on the snapshot of a Smeshery node, and waits until it has applied a
// later layer. The following checks compare its history with those of all others.
func (n *checker) continueExport(ctx context.Context, from member) (string, error) {
	name := fmt.Sprintf("node-%d", len(n.Plan.Nodes)+1)
	if err := os.Mkdir(filepath.Join(n.dir, name), 0o711); err != nil {
		return "", err
	}
	export := exec.CommandContext(ctx, from.Process.Path, "snapshot", "export", filepath.Join(n.dir, name, "state.sql"),
		"--data-dir", filepath.Join(n.dir, from.Name))
	if out, err := export.CombinedOutput(); err != nil {
		return "", fmt.Errorf("snapshot export: %w: %s", err, out)
	}
	layer := n.Params().Clock().LayerAt(time.Now())
	m, err := n.Join(ctx, testnet.Node{GoSpacemesh: true})
	if err != nil {
		return "", err
	}
	if m.Name != name {
		return "", fmt.Errorf("the snapshot is in %s, but the new node is %s", name, m.Name)
	}
	return fmt.Sprintf("go-spacemesh continues the state.sql that Smeshery has exported in layer %d", layer),
		testnet.Await(ctx, func() error { return member{m}.reached(ctx, layer+1) })
}
