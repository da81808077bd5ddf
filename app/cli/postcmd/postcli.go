package postcmd

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/pkg/post"
)

const (
	// PostcliName is the command of post that a link of this name to the program runs.
	PostcliName = "postcli"
	// postcliUnits is postcli's default (spec 02 §4.1).
	postcliUnits = 4
)

// postcliNames accepts the names that flags have in postcli (spec 02 §17.1).
func postcliNames(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	names := map[string]string{
		"datadir": "dir", "numUnits": "num-units", "commitmentAtxId": "commitment",
		"labelsPerUnit": "labels-per-unit", "scryptN": "scrypt-n",
		"maxFileSize": "max-file-size", "fromFile": "from-file", "toFile": "to-file", "fraction": "percent",
	}
	return pflag.NormalizedName(cmp.Or(names[name], name))
}

func postcli(ui *terminal.UI, runLine Runner) *cobra.Command {
	f := newInitFlags(PostcliName+" [flags]", "initialize PoST data using postcli's flags",
		"Replaces postcli in scripts; a symlink to smeshery named postcli runs this command. "+
			"By default it runs post init, and postcli's other flags run the equivalent post commands. "+
			"Flags take one or two dashes, and postcli's names are accepted too: -datadir, -numUnits, "+
			"-commitmentAtxId, -labelsPerUnit, -scryptN, -maxFileSize, -fromFile, -toFile, -fraction. "+
			"The default directory is ~/post/data, and -provider is required.")
	const hideFlags = false
	p := newPostcliFlags(f, runLine, hideFlags)
	return command.WithRun(f.command, func(ctx context.Context) error {
		if home, err := os.UserHomeDir(); err == nil && !f.isSet("dir") {
			*f.dir = filepath.Join(home, "post", "data")
		}
		lacksDevice := !f.isSet("provider") && !f.isSet("remote")
		if p.selected() == "" && lacksDevice {
			return command.Usagef("-provider is missing; -printProviders lists the ids")
		}
		return p.run(ctx, ui)
	})
}

// rangeFlags select some files of PoST data.
const rangeFlags = "dir network preset scrypt-n from-file to-file"

// postcliActions are postcli's flags that select something else than initializing, the harmless ones first.
var postcliActions = []struct {
	flag, usage string
	// command is the command of post that does it, with the flags of it that are passed on.
	command, passed string
}{
	{flag: "printProviders", usage: "list the devices, like post providers", command: "providers", passed: "json"},
	{flag: "printNumFiles", usage: "print the number of label files"},
	{flag: "printConfig", usage: "print the parameters"},
	{"verify", "verify the data, like post verify", "verify", rangeFlags + " percent json"},
	{"searchForNonce", "find a lost VRF nonce, like post nonce", "nonce", rangeFlags},
	{"reset", "delete labels and metadata, like post reset", "reset", "dir yes"},
}

// Runner runs a command line of smeshery, and returns its exit code. Some flags of postcli stand for other commands.
type Runner func(ctx context.Context, ui *terminal.UI, args []string) int

// postcliFlags are those that postcli has beside the flags of post init.
type postcliFlags struct {
	*initFlags
	prove   *bool
	runLine Runner
}

func newPostcliFlags(f *initFlags, runLine Runner, hidden bool) *postcliFlags {
	set := pflag.NewFlagSet(PostcliName, pflag.ContinueOnError)
	p := &postcliFlags{initFlags: f, runLine: runLine}
	p.prove = set.Bool("genproof", false, "then prove the zero challenge, like post prove")
	set.Float64("percent", 0.2, "`percentage` of the labels that -verify recomputes")
	set.String("logLevel", "", "log `level`; has no effect")
	for _, a := range postcliActions {
		set.Bool(a.flag, false, a.usage)
	}
	set.VisitAll(func(flag *pflag.Flag) { flag.Hidden = hidden })
	f.set.AddFlagSet(set)
	return p
}

// selected returns the first of postcliActions that is set; empty if none is.
func (p *postcliFlags) selected() string {
	for _, a := range postcliActions {
		if set, _ := p.set.GetBool(a.flag); set {
			return a.flag
		}
	}
	return ""
}

// run does what the selected flag of postcli stands for. Without one it initializes, and then proves with -genproof.
func (p *postcliFlags) run(ctx context.Context, ui *terminal.UI) error {
	selected := p.selected()
	if strings.HasPrefix(selected, "print") {
		*p.dir = cmp.Or(*p.dir, ".") // they read no data
	}
	params, err := p.parse()
	if err != nil {
		return err
	}
	for _, a := range postcliActions {
		switch {
		case a.flag != selected:
		case a.command == "":
			return p.print(ui, &params, selected == "printConfig")
		default:
			return p.delegate(ctx, ui, a.passed, a.command)
		}
	}
	if err := p.initialize(ctx, ui, params); err != nil || !*p.prove {
		return err
	}
	// This runs post prove, and passes on the named flags.
	return p.delegate(ctx, ui, "dir network preset scrypt-n threads", "prove", "--nonces=16")
}

// delegate runs a command of post with the values that some flags have here.
func (p *postcliFlags) delegate(ctx context.Context, ui *terminal.UI, passed string, words ...string) error {
	args := append([]string{"post"}, words...)
	for name := range strings.FieldsSeq(passed) {
		namesNetwork := name == "network" || name == "preset"
		if !namesNetwork || p.isSet(name) {
			args = append(args, "--"+name+"="+p.set.Lookup(name).Value.String())
		}
	}
	return command.ExitCode(p.runLine(ctx, ui, args))
}

// print prints the number of files and nothing else, which scripts read; or all parameters.
func (p *postcliFlags) print(ui *terminal.UI, params *post.Params, all bool) error {
	units := cmp.Or(*p.units, postcliUnits)
	layout, ok := post.NewLayout(params.LabelsPerUnit, units, *p.maxFileSize)
	if !ok {
		return command.Usagef("%d units of %d labels do not fit into files of %d bytes", units, params.LabelsPerUnit,
			*p.maxFileSize)
	}
	if !all {
		fmt.Fprintln(ui.Stdout, layout.Files)
		return nil
	}
	return ui.PrintJSON(map[string]any{
		"dir": *p.dir, "num_units": units, "labels_per_unit": params.LabelsPerUnit, "scrypt_n": params.Scrypt.N,
		"max_file_size": *p.maxFileSize, "files": layout.Files, "k1": params.K1, "k2": params.K2,
		"min_num_units": params.MinNumUnits, "max_num_units": params.MaxNumUnits,
	})
}
