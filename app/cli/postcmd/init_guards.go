package postcmd

import (
	"fmt"
	"strings"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

// confirmRisks asks before a run deletes labels, or begins data that the network rejects (spec 02 §17.1). It
// writes nothing. A confirmed number of units widens the limits of o.
func (f *initFlags) confirmRisks(ui *terminal.UI, o *postdata.Options) error {
	unusual := f.unusualParameters(o)
	o.Params.MinNumUnits = min(o.Params.MinNumUnits, o.NumUnits)
	o.Params.MaxNumUnits = max(o.Params.MaxNumUnits, o.NumUnits)
	if err := o.Validate(); err != nil {
		return err
	}
	concerns, err := f.concerns(o, unusual)
	if err != nil || len(concerns) == 0 {
		return err
	}
	statement := strings.Join(concerns, "\n")
	if *f.yes {
		fmt.Fprintln(ui.Stderr, statement)
	}
	return ui.Confirm(*f.yes, statement)
}

// concerns returns what the operator must confirm. Unusual parameters are confirmed when data is begun, and again only
// if labels are deleted, so that an interrupted run resumes without a question.
func (f *initFlags) concerns(o *postdata.Options, unusual []string) ([]string, error) {
	hasLabels, err := postdata.HasLabels(o.Dir)
	if err != nil {
		return nil, err
	}
	if !hasLabels {
		if f.guessesNetwork() {
			return nil, command.Usagef("new data is valid in only one network; specify it with --network FILE|URL, " +
				"or with --preset NAME, such as mainnet")
		}
		if o.MaxFileSize%post.LabelSize != 0 {
			return nil, command.Usagef("--max-file-size: %d, expected a multiple of %d; other tools cannot prove "+
				"such data", o.MaxFileSize, post.LabelSize)
		}
		return unusual, nil
	}
	loss, err := f.planShrink(o)
	if err != nil || loss == "" {
		return nil, err
	}
	return append(unusual, loss), nil
}

// guessesNetwork reports whether nothing says which network the data is for. postcli is always for mainnet.
func (f *initFlags) guessesNetwork() bool {
	isNamed := f.isSet("network") || f.isSet("preset") || f.isSet("labels-per-unit")
	return !isNamed && f.command.Name() != PostcliName
}

// unusualParameters describes the parameters that are not the parameters of the network.
func (f *initFlags) unusualParameters(o *postdata.Options) (out []string) {
	n := &f.network
	add := func(format string, args ...any) {
		out = append(out, fmt.Sprintf("The network %s rejects this data: it requires %s.", n.Name,
			fmt.Sprintf(format, args...)))
	}
	if o.NumUnits < n.Post.MinNumUnits || o.NumUnits > n.Post.MaxNumUnits {
		add("%d to %d units, not %d", n.Post.MinNumUnits, n.Post.MaxNumUnits, o.NumUnits)
	}
	if o.Params.LabelsPerUnit != n.Post.LabelsPerUnit {
		add("%d labels per unit, not %d", n.Post.LabelsPerUnit, o.Params.LabelsPerUnit)
	}
	if o.Params.Scrypt.N != uint64(n.Post.ScryptN) {
		add("scrypt N %d, not %d", n.Post.ScryptN, o.Params.Scrypt.N)
	}
	return out
}

// planShrink describes the labels that a run would delete; empty if there are none. It sets o.Deletable, so that the
// run cannot delete more than was described.
func (f *initFlags) planShrink(o *postdata.Options) (string, error) {
	meta, _ := f.metadata() // restoring a lost one deletes nothing
	if meta == nil {
		return "", nil
	}
	if meta.LabelsPerUnit != o.Params.LabelsPerUnit || meta.MaxFileSize != o.MaxFileSize {
		return "", nil // the session refuses other sizes
	}
	if o.NumUnits > meta.NumUnits {
		return "", fmt.Errorf("%s has %d units, and this command cannot grow data to %d; on a node, "+
			`use "smeshery identity units"`,
			*f.dir, meta.NumUnits, o.NumUnits)
	}
	if o.NumUnits == meta.NumUnits && postdata.Surplus(o.Dir, meta) == nil {
		return "", nil
	}
	if err := refuseManaged(*f.dir); err != nil && o.NumUnits < meta.NumUnits {
		return "", fmt.Errorf(`%w; "smeshery identity units" changes the size`, err)
	}
	layout, _ := post.NewLayout(o.Params.LabelsPerUnit, o.NumUnits, o.MaxFileSize) // o is valid
	excess, err := postdata.Beyond(o.Dir, layout)
	o.Deletable = excess.Bytes
	return fmt.Sprintf("This deletes %s in %s, and reduces the data of identity %s\n"+
		"to %d units (%s has %d).",
		excessText(excess), *f.dir, meta.NodeID, o.NumUnits, post.MetadataFile, meta.NumUnits), err
}
