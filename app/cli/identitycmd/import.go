package identitycmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/importer"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/wire"
)

const importText = `Imports identities from another node.

A FILE from identity pack is imported into a running node, including each identity's size, coinbase and PoET
schedule. For the other two sources, this node must be stopped.

A FILE from identity export contains one identity's signing records. Copy the key file to this node's identities
directory before you start the node. The FILE is rejected if it lacks a signature that this node knows about.

DIR is the data directory of a go-spacemesh node on the same network. All its identities are imported, with
their keys, their signing records and their progress toward the next ATX. Stop that node first. Its key files
are renamed to *.key.moved so that it cannot sign again. Nothing else in DIR is changed unless you pass --post
move. If this node has never run, specify its network as for smeshery run, for example with --preset.

Several directories are merged into one node, as with go-spacemesh's merge-nodes. All of them are checked before
any is imported. If a key is in several directories, their records are combined. See
docs/operations/importing.md.`

// importFlags are the flags for an import from a data directory.
type importFlags struct {
	*identityFlags
	oldNodeFlags
	yes      *bool
	postDirs []string
	post     string
	rename   bool
	// keptDirs are the old directories whose keys are not renamed.
	keptDirs []string
	// identities are those of the source, once it has been read.
	identities []namedID
}

func newImportFlags(f *identityFlags) *importFlags {
	m := &importFlags{identityFlags: f, yes: f.yesFlag()}
	f.set.Func("post-dir", "PoST data `directory`, or a parent of several; repeatable (default post in DIR, "+
		"smeshing-opts-datadir, and ~/post/data)", func(dir string) error {
		m.postDirs = append(m.postDirs, dir)
		return nil
	})
	f.set.StringVar(&m.post, "post", "link", "what to do with complete PoST data: `link` uses it in place, "+
		"move moves it to this node's directory on the same filesystem, leave leaves it to a post-service")
	f.set.BoolVar(&m.rename, renameFlag, true,
		"rename the keys in DIR to *.key.moved; by default, keys in an older copy or a read-only DIR are not renamed")
	m.add(f.set)
	return m
}

// directoryFlag returns a flag that is set but only valid for a data directory; empty if
// there is none.
func (m *importFlags) directoryFlag() string {
	for name, set := range map[string]bool{
		"dry-run": m.dryRun, "post-dir": m.postDirs != nil, "older-copy": m.isOlder,
		renameFlag: m.set.Changed(renameFlag),
	} {
		if set {
			return name
		}
	}
	if len(m.runFlags) > 0 {
		name, _, _ := strings.Cut(m.runFlags[0][len("--"):], "=")
		return name
	}
	return ""
}

// run makes a plan, prints it, and applies it.
func (m *importFlags) run(ctx context.Context, ui *terminal.UI) error {
	if !slices.Contains([]string{"link", "move", "leave"}, m.post) {
		return command.Usagef("--post %s, expected link, move or leave", m.post)
	}
	if err := datadir.Check(*m.dir); err != nil {
		return err
	}
	cfg, err := m.nodeSettings(m.runFlags...)
	if err != nil {
		return err
	}
	options, err := m.options(cfg)
	if err != nil {
		return err
	}
	params := options.Network
	keys, err := importer.OpenKeys(m.keys())
	if err != nil {
		return err
	}
	// Keys that an earlier run has imported and renamed are read again, so that a repeat can bring a lost ATX back.
	options.Renamed = keys.Has
	plans, err := readPlans(ctx, m.args, func(dir string) (*importer.Plan, error) {
		return m.read(ctx, dir, cfg, options)
	})
	if err != nil {
		return err
	}
	for _, plan := range plans {
		m.show(ui, plan, keys, &params)
		if err := plan.CheckRestart(wire.LayerID(cfg.Recovery.Layer)); err != nil {
			return err
		}
	}
	for _, identity := range identitiesOf(plans) {
		m.identities = append(m.identities, namedID{Name: keys.NameFor(identity), ID: identity.Key.NodeID().String()})
	}
	if err := m.chooseKeptDirs(ui, plans); err != nil {
		return err
	}
	if proceed, err := m.mayProceed(ui, plans); !proceed {
		return err
	}
	docs := slicesx.Map(identitiesOf(plans), func(i **importer.Identity) *records.Document { return (*i).Records })
	description := fmt.Sprintf("Import %s of %.200q", countIdentities(len(docs)), strings.Join(m.args, ", "))
	return m.importStopped(ctx, ui, params, description, docs, plans, func(waiting []wire.NodeID) error {
		return m.place(ui, cfg, identitiesOf(plans), keys, waiting)
	})
}
