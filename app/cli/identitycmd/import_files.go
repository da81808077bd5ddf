package identitycmd

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/importer"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/wire"
)

// place imports PoST data, and then keys. Each step can be repeated.
func (m *importFlags) place(
	ui *terminal.UI, cfg *config.Config, all []*importer.Identity, keys *importer.Keys, waiting []wire.NodeID,
) error {
	if nodeconfig.IsWholeNode(cfg) {
		if err := datadir.Pin(cfg); err != nil {
			return err
		}
	}
	for _, identity := range all {
		if err := m.placeData(cfg, identity.Data); err != nil {
			return fmt.Errorf("identity %s: %w; repeat the same command to resume", identity.Name, err)
		}
		if err := m.takeKey(keys, identity); err != nil {
			return fmt.Errorf("%w; repeat the same command to resume", err)
		}
		if slices.Contains(waiting, identity.Key.NodeID()) {
			fmt.Fprintf(ui.Stdout, "%s will not build an ATX until this node has synced its last one\n",
				keys.NameFor(identity))
		}
	}
	fmt.Fprintf(ui.Stdout, "imported %s; this node will use it after its next start\n", countIdentities(len(all)))
	m.reportOldKeys(ui)
	return nil
}

// placeData moves or links the data of an identity, as --post says. Data that is missing or incomplete is left alone.
func (m *importFlags) placeData(cfg *config.Config, data *importer.Data) error {
	if data == nil || !data.Stored.Complete {
		return nil
	}
	move := m.post == "move"
	needsLink := m.post == "link" && !onDisk(cfg, data)
	if !move && !needsLink {
		return nil
	}
	return data.Use(cfg.Smeshing.Opts.DataDir, move)
}

// onDisk reports whether the node finds data by itself. Then nothing is written to that disk, which may be read-only.
func onDisk(cfg *config.Config, data *importer.Data) bool {
	target, err := filepath.EvalSymlinks(data.Dir)
	return err == nil && slices.ContainsFunc(cfg.DataRoots(), func(dir string) bool {
		root, _ := filepath.EvalSymlinks(dir) // no data is below a disk that is missing
		_, err := postdata.Roots{root}.Dir(target)
		return err == nil
	})
}
