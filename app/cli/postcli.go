package cli

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/pkg/post"
)

const (
	postcliName = "postcli"
	// postcliUnits is postcli's default (spec 02 §4.1).
	postcliUnits = 4
)

// Arguments returns the arguments for Main. Under the name of one of Spacemesh's programs, this program
// runs the command that replaces it.
func Arguments(program string, args []string) []string {
	switch strings.TrimSuffix(filepath.Base(program), ".exe") {
	case postServiceName, "service":
		return append([]string{postServiceName}, args...)
	case postcliName:
		return append([]string{postcliName}, args...)
	}
	return args
}

// postcliNames accepts the names that flags have in postcli (spec 02 §17.1).
func postcliNames(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	names := map[string]string{
		"datadir": "dir", "numUnits": "num-units", "commitmentAtxId": "commitment",
		"labelsPerUnit": "labels-per-unit", "scryptN": "scrypt-n",
		"maxFileSize": "max-file-size", "fromFile": "from-file", "toFile": "to-file", "fraction": "percent",
	}
	return pflag.NormalizedName(cmp.Or(names[name], name))
}

// withTwoDashes returns the arguments with a second dash before the flags of commands on PoST data
// that have one, as in postcli. The command post with flags is postcli.
func withTwoDashes(root *cobra.Command, args []string) []string {
	args = slices.Clone(args)
	if len(args) > 1 && args[0] == "post" && strings.HasPrefix(args[1], "-") && args[1] != "-h" && args[1] != "--help" {
		args[0] = postcliName
	}
	words := 1
	if len(args) > 1 && args[0] == "post" {
		words = 2
	} else if len(args) == 0 || args[0] != postcliName {
		return args
	}
	c, _, err := root.Find(args[:words])
	for i := words; err == nil && i < len(args) && args[i] != "--"; i++ {
		name, _, hasValue := strings.Cut(strings.TrimLeft(args[i], "-"), "=")
		flag := c.Flags().Lookup(name)
		if !strings.HasPrefix(args[i], "-") || len(name) < 2 ||
			flag == nil && c.Flags().ShorthandLookup(name[:1]) != nil {
			continue
		}
		args[i] = "--" + strings.TrimLeft(args[i], "-")
		if flag != nil && flag.NoOptDefVal == "" && !hasValue {
			i++ // its value may begin with a dash
		}
	}
	return args
}

func postcliCommand(e *env) *cobra.Command {
	f := newInitFlags(postcliName+" [flags]", "initialize PoST data with the flags of postcli",
		"Replaces postcli in scripts; a link to smeshery with the name postcli runs it. It is post init, and with\n"+
			"one of postcli's other flags the command of post that does the same. Flags have one dash or two, and\n"+
			"also postcli's names: -datadir, -numUnits, -commitmentAtxId, -labelsPerUnit, -scryptN, -maxFileSize,\n"+
			"-fromFile, -toFile, -fraction. The default directory is ~/post/data, and -provider is required.")
	p := newPostcliFlags(f, false)
	return withRun(f.command, func(ctx context.Context) error {
		if home, err := os.UserHomeDir(); err == nil && !f.isSet("dir") {
			*f.dir = filepath.Join(home, "post", "data")
		}
		if p.selected() == "" && !f.isSet("provider") && !f.isSet("remote") {
			return usagef("-provider is missing; -printProviders lists the ids")
		}
		return p.run(ctx, e)
	})
}

// postcliActions are postcli's flags that select something else than initializing, the harmless ones first.
var postcliActions = []struct {
	flag, usage string
	// command is the command of post that does it, with the flags of it that are passed on.
	command, passed string
}{
	{flag: "printProviders", usage: "list the devices, as post providers", command: "providers", passed: "json"},
	{flag: "printNumFiles", usage: "print the number of label files"},
	{flag: "printConfig", usage: "print the parameters"},
	{"verify", "verify the data, as post verify", "verify", "dir preset scrypt-n from-file to-file percent json"},
	{"searchForNonce", "find a lost VRF nonce, as post nonce", "nonce", "dir preset scrypt-n from-file to-file"},
	{"reset", "delete labels and metadata, as post reset", "reset", "dir yes"},
}

// postcliFlags are those that postcli has beside the flags of post init.
type postcliFlags struct {
	*initFlags
	prove *bool
}

func newPostcliFlags(f *initFlags, hidden bool) *postcliFlags {
	set := pflag.NewFlagSet(postcliName, pflag.ContinueOnError)
	p := &postcliFlags{f, set.Bool("genproof", false, "afterwards prove the zero challenge, as post prove")}
	set.Float64("percent", 0.2, "`percentage` of the labels that -verify recomputes")
	set.String("logLevel", "", "`level`; has no effect")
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

func (p *postcliFlags) run(ctx context.Context, e *env) error {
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
			return p.print(e, &params, selected == "printConfig")
		default:
			return p.delegate(ctx, e, a.passed, a.command)
		}
	}
	if err := p.initialize(ctx, e, params); err != nil || !*p.prove {
		return err
	}
	return p.delegate(ctx, e, "dir preset scrypt-n threads", "prove", "--nonces=16")
}

// delegate runs a command of post with the values that some flags have here.
func (p *postcliFlags) delegate(ctx context.Context, e *env, passed string, command ...string) error {
	args := append([]string{"post"}, command...)
	for name := range strings.FieldsSeq(passed) {
		args = append(args, "--"+name+"="+p.set.Lookup(name).Value.String())
	}
	return exitCode(run(ctx, e, args))
}

// print prints the number of files and nothing else, which scripts read; or all parameters.
func (p *postcliFlags) print(e *env, params *post.Params, all bool) error {
	units := cmp.Or(*p.units, postcliUnits)
	layout, ok := post.NewLayout(params.LabelsPerUnit, units, *p.maxFileSize)
	if !ok {
		return usagef("%d units of %d labels do not fit into files of %d bytes", units, params.LabelsPerUnit,
			*p.maxFileSize)
	}
	if !all {
		fmt.Fprintln(e.stdout, layout.Files)
		return nil
	}
	return printJSON(e, map[string]any{
		"dir": *p.dir, "num_units": units, "labels_per_unit": params.LabelsPerUnit, "scrypt_n": params.Scrypt.N,
		"max_file_size": *p.maxFileSize, "files": layout.Files, "k1": params.K1, "k2": params.K2,
		"min_num_units": params.MinNumUnits, "max_num_units": params.MaxNumUnits,
	})
}
