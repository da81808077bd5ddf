package identitycmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/importer"
	"github.com/smeshery/smeshery/app/oldproofs"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// oldNodeFlags are the flags of the commands that read data directories of go-spacemesh.
type oldNodeFlags struct {
	// runFlags are the flags of smeshery run.
	runFlags        []string
	dryRun, isOlder bool
}

// add adds the flags after the flags of a command, which replace settings of the same name.
func (o *oldNodeFlags) add(set *pflag.FlagSet) {
	set.BoolVar(&o.dryRun, "dry-run", false, "show the plan without changing anything")
	set.BoolVar(&o.isOlder, "older-copy", false,
		"DIR was copied before the old node's last run; do not sign any ATX that it may have signed since")
	nodeconfig.Record(&o.runFlags).VisitAll(func(s *pflag.Flag) {
		if set.Lookup(s.Name) == nil && s.Name != "data-folder" {
			s.Hidden = true
			set.AddFlag(s)
		}
	})
}

// options returns the options that are the same for all old directories.
func (o *oldNodeFlags) options(cfg *config.Config) (out importer.Options, err error) {
	out.Now = time.Now()
	out.Older = o.isOlder
	if out.Network, err = cfg.Params(); err != nil || cfg.Smeshing.Coinbase == "" {
		return out, err
	}
	if out.Coinbase, err = address.Parse(out.Network.HRP, cfg.Smeshing.Coinbase); err != nil {
		return out, fmt.Errorf("smeshing-coinbase: %w", err)
	}
	return out, nil
}

// readPlans reads a plan from each directory, and verifies its proofs. A key that is in several directories ends up in
// only one plan.
func readPlans(
	ctx context.Context, dirs []string, read func(dir string) (*importer.Plan, error),
) (plans []*importer.Plan, err error) {
	pow := oldproofs.NewPow()
	defer pow.Close()
	var seen []fs.FileInfo
	for _, dir := range dirs {
		switch info, err := os.Stat(dir); {
		case err != nil:
			return nil, err
		case !info.IsDir():
			return nil, command.Usagef("%s is a file; only directories can be imported together", dir)
		case slices.ContainsFunc(seen, func(other fs.FileInfo) bool { return os.SameFile(info, other) }):
			return nil, command.Usagef("%s is listed twice", dir)
		default:
			seen = append(seen, info)
		}
		plan, err := read(dir)
		if errors.Is(err, importer.ErrOtherNetwork) {
			err = fmt.Errorf("%w; specify the old node's settings with --config or --preset", err)
		}
		if err != nil {
			return nil, err
		}
		if err := plan.VerifyProofs(ctx, pow); err != nil {
			return nil, fmt.Errorf("%s: %w", dir, err)
		}
		plans = append(plans, plan)
	}
	importer.Unite(plans)
	return plans, nil
}

func identitiesOf(plans []*importer.Plan) (all []*importer.Identity) {
	for _, p := range plans {
		all = append(all, p.Identities...)
	}
	return all
}

// mayProceed reports whether plans that were shown are to be applied.
func (o *oldNodeFlags) mayProceed(ui *terminal.UI, plans []*importer.Plan) (bool, error) {
	switch {
	case slices.ContainsFunc(plans, func(p *importer.Plan) bool { return len(p.Running) > 0 }):
		return false,
			errors.New("stop the old node first: the network permanently cancels an identity that runs on two nodes")
	case o.dryRun:
		fmt.Fprintln(ui.Stdout, "dry run: nothing was changed")
	}
	return !o.dryRun, nil
}

// checkStillStopped fails if an old node was started again after its records were read.
func checkStillStopped(plans []*importer.Plan) error {
	for _, plan := range plans {
		if err := plan.CheckStopped(); err != nil {
			return err
		}
	}
	return nil
}

func layerTime(params *network.Params, l wire.LayerID) string {
	return terminal.Time(params.Genesis.Time.Add(time.Duration(l) * params.LayerDuration))
}

// showOldNode prints what concerns all identities of a plan.
func showOldNode(ui *terminal.UI, plan *importer.Plan, params *network.Params) {
	fmt.Fprintf(ui.Stdout, "%s: recorded up to layer %d of %s\n", plan.Dir, plan.Recorded,
		layerTime(params, plan.Recorded))
	for _, n := range plan.Notes {
		fmt.Fprintf(ui.Stdout, "  %s\n", n)
	}
	for _, r := range plan.Running {
		fmt.Fprintf(ui.Stdout, "  the old node may still be running: %s\n", r)
	}
	if path, runs := importer.OnThisMachine(); runs {
		fmt.Fprintf(ui.Stdout,
			"  a go-spacemesh node is running on this machine (%s is locked); make sure that it is not this one\n",
			path)
	}
}
