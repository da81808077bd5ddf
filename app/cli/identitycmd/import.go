package identitycmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/importer"
	"github.com/smeshery/smeshery/app/node/datadir"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/poet/poetclient"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation"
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

// nodeSettings returns the settings with which this node would start.
func (f *identityFlags) nodeSettings(runFlags ...string) (*config.Config, error) {
	cfg, _, err := config.Resolve(config.Input{
		Optional: true, Environ: os.Environ(),
		Args: slices.Concat(runFlags, nodeconfig.Files(f.set), []string{"--data-dir", *f.dir}),
	})
	if err != nil {
		return nil, command.Usage(err)
	}
	return nodeconfig.AsStarted(cfg)
}

// read returns the plan for the data directory of one old node.
func (m *importFlags) read(
	ctx context.Context, old string, cfg *config.Config, options importer.Options,
) (_ *importer.Plan, err error) {
	options.Dir = old
	options.PostDirs = m.postDirs
	if options.PostDirs == nil {
		options.PostDirs = usualPostDirs(old, cfg)
	}
	if !cfg.Main.Standalone {
		if options.PoETs, err = poetAddresses(cfg); err != nil {
			return nil, err
		}
	}
	return importer.Read(ctx, options)
}

// usualPostDirs returns the places in which an old node usually has its PoST data, unless they are known to be missing.
func usualPostDirs(old string, cfg *config.Config) []string {
	home, _ := os.UserHomeDir()
	usual := []string{filepath.Join(old, "post"), cfg.Smeshing.Opts.DataDir, filepath.Join(home, "post", "data")}
	return slices.DeleteFunc(usual, func(dir string) bool {
		_, err := os.Stat(dir)
		return errors.Is(err, fs.ErrNotExist)
	})
}

// poetAddresses returns the normalized addresses of the PoETs of all schedules.
func poetAddresses(cfg *config.Config) (addresses []string, _ error) {
	for _, schedule := range cfg.Schedules().All {
		for _, address := range schedule.PoETs {
			client, err := poetclient.New(poetclient.Config{Address: address})
			if err != nil {
				return nil, err
			}
			addresses = append(addresses, client.Address())
		}
	}
	return addresses, nil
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

// importStopped imports the documents of any source into a stopped node, in one transaction. plans are the old nodes
// that they were read from, if any. then gets the identities that lack their last ATX.
func (m *importFlags) importStopped(
	ctx context.Context, ui *terminal.UI, params network.Params, description string, docs []*records.Document,
	plans []*importer.Plan, then func(waiting []wire.NodeID) error,
) error {
	if err := ui.Confirm(*m.yes, m.confirmation()); err != nil {
		return err
	}
	return m.transfer(ctx, params, description, func(t activation.Transfer) error {
		if err := cmp.Or(copyMissing(ctx, ui, t.DB, plans), checkStillStopped(plans)); err != nil {
			return err
		}
		if err := t.Import(ctx, docs...); err != nil {
			return err
		}
		waiting, err := t.Waiting(ctx, slicesx.Map(docs, func(d **records.Document) wire.NodeID {
			return (*d).Identity
		}))
		if err != nil {
			return err
		}
		return then(waiting)
	})
}

// copyMissing adds the ATXs that this node lacks to the documents of plans.
func copyMissing(ctx context.Context, ui *terminal.UI, db *store.DB, plans []*importer.Plan) error {
	for _, plan := range plans {
		atxs, err := plan.CopyMissing(ctx, func(id wire.ATXID) bool {
			found, err := read.ATXsByID(ctx, db, []wire.ATXID{id})
			return err == nil && len(found) > 0
		})
		if err != nil {
			return err
		}
		if atxs > 0 {
			fmt.Fprintf(ui.Stdout,
				"copied %d ATXs that this node does not have; they will be validated at its next start\n", atxs)
		}
	}
	return nil
}

// show prints the plan.
func (m *importFlags) show(ui *terminal.UI, plan *importer.Plan, keys *importer.Keys, params *network.Params) {
	showOldNode(ui, plan, params)
	for _, identity := range plan.Identities {
		fmt.Fprintf(ui.Stdout, "identity %s %s\n", identity.Name, identity.Key.NodeID())
		line := func(name, format string, args ...any) {
			fmt.Fprintf(ui.Stdout, "  %-11s %s\n", name, fmt.Sprintf(format, args...))
		}
		if identity.Malicious {
			line("cancelled", "the network has a malfeasance proof; this identity can never earn rewards again")
		}
		line("key", "%s", filepath.Join(m.keys(), keys.NameFor(identity)))
		for _, other := range identity.Copies {
			line("also in", "%s, whose records are added", other.Dir)
		}
		if identity.Conflict != "" {
			line("conflict", "its nodes signed different messages for %s, so the network may cancel it",
				identity.Conflict)
		}
		showATXs(line, identity, params)
		line("signed", "%s", signedSummary(identity.Records))
		line("signs again", "two layers after the sync, not before layer %d of %s; votes for beacons from epoch %d on",
			plan.Layer+1, layerTime(params, plan.Layer+1), plan.Epoch+1)
		m.showData(line, identity)
		for _, missing := range identity.Missing {
			line("missing", "%s", missing)
		}
	}
}

// showATXs prints the last ATX of an identity, and the one that is under way.
func showATXs(line func(name, format string, args ...any), identity *importer.Identity, params *network.Params) {
	if identity.Last == nil {
		line("last ATX", "none")
	} else {
		line("last ATX", "%s, published in epoch %d for epoch %d",
			identity.Last.ID, identity.Last.PublishEpoch, identity.Last.PublishEpoch+1)
	}
	if identity.Step != "" {
		line("next ATX", "for publish epoch %d: %s", identity.Publish, identity.Step)
	}
	if identity.Coinbase != nil {
		line("coinbase", "%s, from that ATX", address.Text(params.HRP, *identity.Coinbase))
	}
}

func (m *importFlags) showData(line func(name, format string, args ...any), identity *importer.Identity) {
	if identity.Data == nil {
		line("PoST data", "not found: set --post-dir, or connect its post-service to this node")
		return
	}
	d := identity.Data
	use := map[string]string{
		"link": "used in place", "move": "moved to this node's directory", "leave": "left to its post-service",
	}[m.post]
	if !d.Stored.Complete {
		use = fmt.Sprintf("only %d of %d labels, so it cannot be proved: not imported",
			d.Stored.Labels, d.Stored.Layout.Labels)
	}
	line("PoST data", "%s: %s, commitment %s; %s",
		d.Dir, english.Plural(int(d.Metadata.NumUnits), "unit", ""), d.Metadata.CommitmentATX, use)
}

// signedSummary counts slots by kind.
func signedSummary(r *records.Document) string {
	count := make(map[string]int)
	for i := range r.Signed {
		count[r.Signed[i].Kind]++
	}
	var out []string
	for _, kind := range slices.Sorted(maps.Keys(count)) {
		out = append(out, fmt.Sprintf("%d %s", count[kind], kind))
	}
	return cmp.Or(strings.Join(out, ", "), "nothing")
}
