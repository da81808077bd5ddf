package identitycmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/importer"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/shell"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

const packText = `Writes all identities of stopped go-spacemesh nodes to one file, including their keys, signing
records, progress toward the next ATX, size, coinbase, PoET schedule and data disks. Run it on the old machine.
It needs no database or network access.

Pass the file to "kubectl apply", or to "smeshery identity import FILE" on a running node. PoST data is not
modified. The keys in DIR are renamed to *.key.moved so that the old node cannot sign again. It is safe to
repeat the command.

Specify the old nodes' settings with --config, or with smeshery run flags such as --preset and
--smeshing-coinbase. See "Moving a farm" in docs/operations/importing.md.`

// maxWorkerName is the longest name of a StoragePool.
const maxWorkerName = 40

// packFlags are the flags of identity pack.
type packFlags struct {
	oldNodeFlags
	manifest         importer.Manifest
	output, schedule string
}

func identityPack(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "pack DIR... --out FILE [flags]", Short: "write go-spacemesh nodes' identities to one file",
		Long: packText,
	}
	p := new(packFlags)
	set := c.Flags()
	m := &p.manifest
	asJSON := command.JSONFlag(set)
	set.StringVar(&p.output, "out", "", "output `file`; it will contain private keys")
	set.StringP("config", "c", "", "the old nodes' config `file`")
	nodeconfig.NetworkFlag(set)
	set.StringVar(&p.schedule, "schedule", "",
		"PoET schedule `name` on the new node, or auto; default is the schedule with the same phase shift")
	set.StringVar(&m.Namespace, "namespace", "smeshery", "`name` of the node's Kubernetes namespace")
	set.StringVar(&m.Release, "release", "smeshery", "`name` of the node's Helm release")
	set.StringVar(&m.Name, "name", "", "StoragePool `name`; default is this machine's hostname")
	set.StringVar(&m.KubernetesNode, "kubernetes-node", "",
		"`name` of the Kubernetes node with the disks; default is this machine's hostname")
	p.add(set)
	nodeconfig.Show(set, network.MainnetName, "disk")
	return command.WithArgs(c, 1, command.Many, func(ctx context.Context, args []string) error {
		p.runFlags = append(p.runFlags, nodeconfig.Files(set)...)
		if err := p.check(); err != nil {
			return err
		}
		if err := p.run(ctx, ui.ForText(*asJSON), args); err != nil || !*asJSON {
			return err
		}
		fields := terminal.Object{"file": p.output, "dry_run": p.dryRun}
		return printIdentities(ui, slicesx.Map(m.Identities, packedID), fields)
	})
}

func packedID(p *importer.Packed) namedID {
	return namedID{Name: p.Name + ".key", ID: p.Key.NodeID().String()}
}

func (p *packFlags) check() error {
	manifest := &p.manifest
	host, err := os.Hostname()
	if err != nil {
		return err
	}
	short, _, _ := strings.Cut(host, ".")
	manifest.Name = cmp.Or(manifest.Name, importer.Label(short, maxWorkerName))
	manifest.KubernetesNode = cmp.Or(manifest.KubernetesNode, strings.ToLower(host))
	names := map[string]string{"name": manifest.Name, "namespace": manifest.Namespace, "release": manifest.Release}
	for flag, name := range names {
		if name == "" || name != importer.Label(name, maxWorkerName) {
			return command.Usagef("--%s %q, expected up to %d lower-case letters, digits and -", flag, name,
				maxWorkerName)
		}
	}
	switch {
	case p.output == "" && !p.dryRun:
		return command.Usagef("--out is required")
	case p.schedule != "" && !schedule.ValidName(p.schedule):
		return command.Usagef("--schedule %q, expected the name of a schedule, or auto", p.schedule)
	}
	return nil
}

// run reads the old nodes, finds their disks, and shows what it has found. Then it writes the file, unless this is a
// dry run or an old node still runs.
func (p *packFlags) run(ctx context.Context, ui *terminal.UI, dirs []string) error {
	cfg, _, err := config.Resolve(config.Input{Optional: true, Environ: os.Environ(), Args: p.runFlags})
	if err != nil {
		return command.Usage(err)
	}
	options, err := p.options(cfg)
	if err != nil {
		return err
	}
	// Packing renames the keys, so a repeat must read the renamed ones too.
	options.Renamed = func(wire.NodeID) bool { return true }
	plans, err := readPlans(ctx, dirs, func(dir string) (*importer.Plan, error) {
		options.Dir = dir
		return importer.Read(ctx, options)
	})
	if err != nil {
		return err
	}
	all := identitiesOf(plans)
	if p.manifest.Storage, err = importer.FindStorage(ctx, all, disksOf(cfg, dirs)); err != nil {
		return err
	}
	old := &importer.OldSettings{
		Network: &options.Network, Schedules: cfg.Schedules(), Coinbase: options.Coinbase, Schedule: p.schedule,
	}
	if err := p.pack(all, old); err != nil {
		return err
	}
	for _, plan := range plans {
		showOldNode(ui, plan, old.Network)
	}
	p.show(ui, all, old)
	if proceed, err := p.mayProceed(ui, plans); !proceed {
		return err
	}
	return p.write(ui, plans)
}

// disksOf returns the disks of --disk. Without that flag it returns the usual places of data.
func disksOf(cfg *config.Config, dirs []string) []settings.Disk {
	disks := cfg.Disks()
	if len(cfg.Smeshery.Disks) > 0 {
		return disks
	}
	for _, dir := range dirs {
		disks = append(disks, settings.Disk{Path: filepath.Join(dir, "post"), Create: true})
	}
	if home, err := os.UserHomeDir(); err == nil {
		disks = append(disks, settings.Disk{Path: filepath.Join(home, "post", "data"), Create: true})
	}
	return disks
}

func (p *packFlags) pack(all []*importer.Identity, old *importer.OldSettings) error {
	for _, i := range all {
		packed, err := i.Pack(old)
		if errors.Is(err, importer.ErrSchedule) || errors.Is(err, importer.ErrCoinbase) {
			err = fmt.Errorf("%w; specify the old node's settings with --config, and pack nodes with different "+
				"settings into a separate file", err)
		}
		if err != nil {
			return fmt.Errorf("identity %s of %s: %w", i.Name, i.Dir, err)
		}
		p.manifest.Identities = append(p.manifest.Identities, packed)
	}
	return nil
}

// show prints a row for each identity, and what the new node needs for them.
func (p *packFlags) show(ui *terminal.UI, all []*importer.Identity, old *importer.OldSettings) {
	table := ui.Table()
	list := table.List("name", "units", terminal.Wide("coinbase"), "schedule", "next ATX", terminal.Wide("PoST data"))
	notes := slices.Clone(p.manifest.Storage.Notes)
	for n, identity := range all {
		packed := &p.manifest.Identities[n]
		data := "not found here"
		if identity.Data != nil {
			data = identity.Data.Dir
			if !identity.Data.Stored.Complete {
				data += " (incomplete)"
			}
		}
		coinbase := cmp.Or(packed.Coinbase, "the node's")
		list.Row(packed.Name, packed.Units, coinbase, packed.Schedule, cmp.Or(identity.Step, "not begun"), data)
		list.Remark("coinbase: " + coinbase)
		list.Remark("PoST data: " + data)
		for _, text := range concernsOf(identity) {
			notes = append(notes, packed.Name+": "+text)
		}
		if s, found := identity.Schedule(old); found && p.schedule == "" {
			text := fmt.Sprintf("the new node needs a PoET schedule with phase-shift %v, cycle-gap %v and %s",
				s.PhaseShift, s.CycleGap, cmp.Or(strings.Join(s.PoETs, ", "), "PoETs"))
			if !slices.Contains(notes, text) {
				notes = append(notes, text)
			}
		}
	}
	_ = table.Flush() // the next line fails, too
	for _, text := range notes {
		terminal.Row(ui.Stdout, text)
	}
}

func concernsOf(identity *importer.Identity) (texts []string) {
	if identity.Malicious {
		texts = append(texts, "the network has a malfeasance proof; it can never earn rewards again")
	}
	if identity.Conflict != "" {
		texts = append(texts,
			"its nodes signed different messages for "+identity.Conflict+", so the network may cancel it")
	}
	if identity.Units() == 0 {
		texts = append(texts,
			"it has no ATX and no data was found; specify its disk with --disk. Otherwise it waits for its data")
	}
	return texts
}

// write writes the file, and prints how to import it.
func (p *packFlags) write(ui *terminal.UI, plans []*importer.Plan) error {
	manifest := &p.manifest
	raw, err := manifest.Encode()
	if err != nil {
		return err
	}
	if err := p.mayReplace(); err != nil {
		return err
	}
	if err := p.renameKeysAndWrite(plans, raw); err != nil {
		return fmt.Errorf("%w; repeat the same command to resume", err)
	}
	fmt.Fprintf(ui.Stdout, packDone, countIdentities(len(manifest.Identities)), shell.Path(p.output),
		manifest.Namespace, manifest.KeyNamespace(), importer.LabelImport+"="+manifest.Name)
	return nil
}

// renameKeysAndWrite renames the old keys before it writes the file, which must not exist while an old node can use
// them.
func (p *packFlags) renameKeysAndWrite(plans []*importer.Plan, content []byte) error {
	var failures []error
	for _, identity := range identitiesOf(plans) {
		failures = append(failures, identity.RenameKey())
	}
	if err := errors.Join(failures...); err != nil {
		return err
	}
	if err := checkStillStopped(plans); err != nil {
		return err
	}
	return atomicfile.Replace(p.output, content, 0o600)
}

const packDone = `wrote %[1]s to %[2]s, and renamed the old keys to *.key.moved
In Kubernetes, apply the file, read the ticket, and confirm with it that no other node signs:
  kubectl apply --server-side -f %[2]s
  kubectl -n %[3]s get identities -l %[5]s -o jsonpath='{.items[0].status.ticket}'
  kubectl -n %[4]s annotate --overwrite secrets -l %[5]s smeshery.io/moved-to=TICKET
Otherwise, on the machine of a running node:
  smeshery identity import %[2]s --data-dir DATA_DIR
`

// mayReplace allows only a file whose identities are all in the new one. It may have the last copy of other keys.
func (p *packFlags) mayReplace() error {
	raw, err := command.ReadDocument(p.output)
	if errors.Is(err, fs.ErrNotExist) {
		return isNew(p.output)
	}
	if err != nil {
		return err
	}
	packed := make(map[wire.NodeID]bool)
	for _, i := range p.manifest.Identities {
		packed[i.Key.NodeID()] = true
	}
	before, err := importer.Unpack(raw)
	if err != nil || slices.ContainsFunc(before, func(i importer.Packed) bool { return !packed[i.Key.NodeID()] }) {
		return fmt.Errorf("%s already exists with different content; use another name", p.output)
	}
	return nil
}
