package config

import (
	"cmp"
	"encoding"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/literal"
)

// shorts are the one-letter names of flags.
var shorts = map[string]string{"preset": "p", "data-folder": "d", "accounts": "a"}

// aliases are further names of go-spacemesh's flags.
var aliases = map[string]string{
	"data-dir": "data-folder", "coinbase": "smeshing-coinbase", "post-dir": "smeshing-opts-datadir",
}

// Names returns the names of a setting's flag: the preferred one, its letter and another one.
// Those that it does not have are empty.
func (s Setting) Names() (name, short, other string) {
	for alias, flag := range aliases {
		if flag == s.Flag {
			return alias, shorts[flag], flag
		}
	}
	return s.Flag, shorts[s.Flag], ""
}

// Flags returns the flags of all settings, aliases included, for a command that passes its
// arguments to Resolve.
func Flags() *pflag.FlagSet {
	set := pflag.NewFlagSet("", pflag.ContinueOnError)
	all := new(Config).flags()
	for name, other := range aliases {
		f := *all.Lookup(other)
		f.Name = name
		all.Lookup(other).Shorthand = "" // the preferred name has the letter
		set.AddFlag(&f)
	}
	set.AddFlagSet(all)
	return set
}

// flags returns flags that set the configuration. When a flag of a list is parsed for the
// first time it replaces the list, after that it appends, as in go-spacemesh.
func (c *Config) flags() *pflag.FlagSet {
	set := pflag.NewFlagSet("", pflag.ContinueOnError)
	set.SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		return pflag.NormalizedName(cmp.Or(aliases[name], name))
	})
	set.StringVar(&c.in.Network, "network", c.in.Network, "")
	set.StringVarP(&c.in.Path, "config", "c", c.in.Path, "")
	for _, l := range c.leaves() {
		if name := setting(l.path).Flag; name != "" {
			declare(set, name, shorts[name], l.value.Addr().Interface())
		}
	}
	return set
}

// checkFlags refuses the arguments that the parsed flags have accepted, but misread.
func (c *Config) checkFlags(parsed *pflag.FlagSet) error {
	if parsed.Changed("network") && c.in.Network == "" { // an unset variable must not select mainnet
		return errEmptyNetwork
	}
	var accounts []string
	err := parsed.ParseAll(c.in.Args, func(flag *pflag.Flag, value string) error {
		if flag.Name == "accounts" {
			accounts = append(accounts, value)
		}
		return literal.CheckFlag(flag.Name, flag.Value.Type(), value)
	})
	if err != nil || len(accounts) == 0 {
		return err
	}
	if err := new(Accounts).UnmarshalText([]byte(strings.Join(accounts, ","))); err != nil {
		return fmt.Errorf("--accounts: %w", err)
	}
	return nil
}

// declare adds a flag that writes to a field. The type of the field chooses the kind of flag.
func declare(set *pflag.FlagSet, name, short string, to any) {
	switch to := to.(type) {
	case *string:
		set.StringVarP(to, name, short, *to, "")
	case *keyfile.TransferSecret:
		declare(set, name, short, (*string)(to))
	case *keyfile.Patterns:
		declare(set, name, short, (*[]string)(to))
	case *bool:
		set.BoolVarP(to, name, short, *to, "")
	case *int:
		set.IntVarP(to, name, short, *to, "")
	case *int64:
		set.Int64VarP(to, name, short, *to, "")
	case *uint32:
		set.Uint32VarP(to, name, short, *to, "")
	case *uint64:
		set.Uint64VarP(to, name, short, *to, "")
	case *time.Duration:
		set.DurationVarP(to, name, short, *to, "")
	case *[]string:
		set.StringSliceVarP(to, name, short, *to, "")
	case *settings.Addresses:
		set.StringSliceVarP((*[]string)(to), name, short, *to, "")
		f := set.Lookup(name)
		f.Value = addresses{f.Value, (*multiaddresses)(to)}
	case *time.Time:
		set.VarP(textFlag{(*timestamp)(to)}, name, short, "")
	case encoding.TextUnmarshaler:
		set.VarP(textFlag{to}, name, short, "")
	default:
		panic("unsupported type of flag --" + name)
	}
}

// addresses is the flag of a list of multiaddresses, which are validated.
type addresses struct {
	pflag.Value
	to *multiaddresses
}

func (a addresses) Set(text string) error {
	if err := a.Value.Set(text); err != nil {
		return err
	}
	return a.to.check()
}

// timestamp is a time in any form of package literal.
type timestamp time.Time

func (t *timestamp) UnmarshalText(text []byte) error {
	instant, err := literal.Time(string(text))
	*t = timestamp(instant)
	return err
}

// textFlag is the flag of an encoding.TextUnmarshaler.
type textFlag struct{ to encoding.TextUnmarshaler }

func (t textFlag) Set(s string) error { return t.to.UnmarshalText([]byte(s)) }
func (textFlag) String() string       { return "" }
func (textFlag) Type() string         { return "text" }
