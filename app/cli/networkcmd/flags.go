package networkcmd

import (
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/launch"
	"github.com/smeshery/smeshery/client/coins"
	"github.com/smeshery/smeshery/internal/platform/literal"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// maxBootnodes only catches a mistyped number.
const maxBootnodes = 50

// launchFlags are the flags of network create.
type launchFlags struct {
	launch.Options
	set                               *pflag.FlagSet
	out, network, config, preset, hrp string
	// settings are flags of a node.
	settings  []string
	bootnodes int
	yes       bool
	asJSON    *bool
	// pinned are the flags that would reinterpret the history of a restarted network.
	pinned []string
}

func newLaunchFlags(c *cobra.Command) *launchFlags {
	fs := c.Flags()
	f := &launchFlags{set: fs, pinned: []string{"genesis-time", "unit-size", "min-units", "hrp"}}
	fs.SortFlags = false
	fs.Func("name", "network `NAME`: lower-case letters, digits and -", f.setName)
	f.asJSON = command.JSONFlag(fs)
	fs.StringVar(&f.out, "out", "", "new output `DIRECTORY` (default the network name)")
	fs.Func("genesis-time",
		"`TIME` of the first layer, such as 2030-01-02T15:00:00Z, or a delay such as 10m (default 1h)",
		f.setStart)
	fs.StringVar(&f.preset, "preset", "", "`NAME` of the base preset: mainnet (default), testnet or fastnet")
	fs.StringVarP(&f.config, "config", "c", "", "`FILE` with additional settings; for a restart, an old node's config")
	fs.StringVar(&f.network, "network", "", "`FILE` or https URL of the network to restart")
	fs.Func("disk-size", "`SIZE` of the members' largest hard disk, which decides the epoch and the gap (default 20TB)",
		f.setDiskSize)
	f.declareSettings()
	fs.Func("unit-size", "`SIZE` of a PoST data unit, such as 64GiB", f.setUnitSize)
	fs.Func("min-units", "minimum `NUMBER` of units per identity", f.setting("post-min-numunits"))
	fs.StringVar(&f.hrp, "hrp", "", "address `PREFIX` (default from the preset: sm or stest)")
	fs.Func("account", "a funded account as `ADDRESS=AMOUNT`, with a unit, such as 100SMH; repeatable", f.addAccount)
	fs.Func("vault", "a funded vault, with the `FIELDS`\n"+
		"keys=HEX+HEX,required=N,amount=AMOUNT,start=LAYER,end=LAYER; repeatable", f.addVault)
	f.declareServices()
	fs.BoolVar(&f.GoSpacemesh, "allow-go-spacemesh", false,
		"allow go-spacemesh nodes to join; a single participant can then stop the network or take its rewards")
	fs.BoolVar(&f.Test, "test", false, "keep epochs short, and accept weak PoST parameters even with a public address")
	fs.StringVar(&f.Checkpoint, "from-checkpoint", "",
		"restart the network from this checkpoint, snapshot or state.sql `FILE`")
	fs.BoolVar(&f.TrustPost, "trust-post-parameters", false,
		"restart even if the file lacks the proofs needed to verify the PoST parameters")
	fs.Func("restart-time", "`TIME` by which a restarted network's services and nodes will be running (default 1h)",
		f.setStart)
	fs.StringVar(&f.Services.CheckpointURL, "checkpoint-url", "",
		"`URL` where you will upload the checkpoint (default the bootstrap server's URL)")
	fs.BoolVarP(&f.yes, "yes", "y", false, "use the defaults instead of prompting")
	command.Complete(c, "preset", []string{network.MainnetName, network.TestnetName, network.FastnetName})
	return f
}

// declareSettings accepts the flags of a node that are rules of a network, and shows the most important ones.
func (f *launchFlags) declareSettings() {
	shown := map[string]string{
		"layer-duration": "`DURATION` of a layer", "layers-per-epoch": "`NUMBER` of layers per epoch",
		"phase-shift":  "`DURATION` from the start of an epoch to the start of a PoET round",
		"cycle-gap":    "`DURATION` between two PoET rounds, during which identities prove their data",
		"grace-period": "`DURATION` of the registration window before a PoET round",
	}
	// These settings have no flag, or this command sets them in its own way.
	replaced := []string{
		"", "preset", "genesis-time", "genesis-extra-data", "accounts", "poet-servers", "poet-schedules",
		"rule-versions",
	}
	for _, s := range config.Table() {
		isRule := s.Kind != config.Local && s.Kind != config.Unused
		if !isRule || slices.Contains(replaced, s.Flag) {
			continue
		}
		f.set.Func(s.Flag, shown[s.Flag], f.setting(s.Flag))
		f.set.Lookup(s.Flag).Hidden = shown[s.Flag] == ""
		if s.Kind == config.Pinned {
			f.pinned = append(f.pinned, s.Flag)
		}
	}
}

func (f *launchFlags) declareServices() {
	fs := f.set
	s := &f.Services
	fs.StringVar(&s.Host, "host", "", "`HOST` at which members reach the services (default "+launch.DefaultHost+")")
	fs.StringVar(&s.SecondHost, "second-host", "", "`HOST` of a second machine that runs all services, for redundancy")
	fs.StringVar(&s.Release, "release", "", "use the Service addresses of the Helm release with this `NAME` instead")
	fs.StringArrayVar(&s.Bootnodes, "bootnode", nil, "a bootnode at `HOST:PORT`; repeatable")
	fs.IntVar(&f.bootnodes, "bootnodes", 1, "`NUMBER` of bootnodes")
	fs.Func("poet", "an additional PoET, with the `FIELDS` name=NAME and optionally\n"+
		"phase-shift=DURATION,cycle-gap=DURATION,url=URL; repeatable", f.addPoET)
	fs.StringVar(&s.BootstrapURL, "bootstrap-url", "", "bootstrap server `URL`")
	fs.BoolVar(&s.Certifier, "certifier", false, "run a certifier whose certificates the PoETs accept")
	fs.StringVar(&s.CertifierURL, "certifier-url", "", "certifier `URL`")
	fs.BoolVar(&s.Private, "private", false, "let nodes use private addresses; implied if a bootnode has one")
}

func (f *launchFlags) validate() error {
	switch restart := f.Checkpoint != ""; {
	case f.Name == "":
		return command.Usagef("--name is required")
	case f.bootnodes < 1 || f.bootnodes > maxBootnodes:
		return command.Usagef("--bootnodes: %d, expected a small number such as 3", f.bootnodes)
	case !restart && f.set.Changed("from-checkpoint"):
		return command.Usagef("--from-checkpoint is empty, expected a checkpoint or a state.sql")
	case !restart && f.set.Changed("network"):
		return command.Usagef("--network requires --from-checkpoint; pass a new network's settings with --config")
	case !restart && f.set.Changed("restart-time"):
		return command.Usagef("--restart-time requires --from-checkpoint")
	case restart && slices.ContainsFunc(f.pinned, f.set.Changed):
		return command.Usagef(
			"--%s: this cannot change in a restart, because the history and PoST data depend on it; "+
				"pass the network config with --network", f.pinned[slices.IndexFunc(f.pinned, f.set.Changed)])
	}
	return nil
}

// setting returns the function that validates and records a flag of a node.
func (f *launchFlags) setting(flag string) func(string) error {
	return func(text string) error {
		if err := config.Flags().Lookup(flag).Value.Set(text); err != nil {
			return err
		}
		f.settings = append(f.settings, "--"+flag+"="+text)
		return nil
	}
}

func (f *launchFlags) setName(text string) error {
	if !config.ValidNetworkName(text) {
		return errors.New("expected up to 40 lower-case letters, digits and -")
	}
	f.Name = text
	return nil
}

func (f *launchFlags) setStart(text string) error {
	if d, err := time.ParseDuration(text); err == nil && d >= time.Second {
		f.Start = launch.When{Delay: d}
		return nil
	}
	switch t, err := literal.Time(text); {
	case errors.Is(err, literal.ErrAmbiguous):
		return err
	case err != nil || t.IsZero():
		return errors.New("expected a time such as 2030-01-02T15:00:00Z, or a delay such as 10m")
	default:
		f.Start = launch.When{At: t}
		return nil
	}
}

func (f *launchFlags) setUnitSize(text string) error {
	size, err := literal.Size(text)
	if errors.Is(err, literal.ErrAmbiguous) {
		return err
	}
	badSize := size == 0 || size%post.LabelSize != 0
	if err != nil || badSize {
		return fmt.Errorf("expected a size such as 64GiB that is a multiple of %d bytes", post.LabelSize)
	}
	return f.setting("post-labels-per-unit")(strconv.FormatUint(size/post.LabelSize, 10))
}

func (f *launchFlags) setDiskSize(text string) error {
	size, err := literal.Size(text)
	if errors.Is(err, literal.ErrAmbiguous) {
		return err
	}
	if err != nil || size == 0 {
		return errors.New("expected a size such as 20TB")
	}
	f.DiskSize = size
	return nil
}

func (f *launchFlags) addAccount(text string) error {
	address, amount, ok := strings.Cut(text, "=")
	if !ok {
		return errors.New("expected ADDRESS=AMOUNT")
	}
	balance, err := coins.ParseAmount(amount)
	if err == nil {
		f.Accounts = append(f.Accounts, network.GenesisAccount{Address: address, Balance: balance})
	}
	return err
}

func (f *launchFlags) addVault(text string) error {
	v := launch.Vault{Required: 1}
	err := parseFields(text, map[string]func(string) error{
		"required": unsigned(&v.Required, 8), "start": unsigned(&v.Start, 32), "end": unsigned(&v.End, 32),
		"amount": func(text string) (err error) { v.Amount, err = coins.ParseAmount(text); return err },
		"keys": func(text string) error {
			for key := range strings.SplitSeq(text, "+") {
				raw, err := hex.DecodeString(strings.TrimPrefix(key, "0x"))
				if err != nil || len(raw) != len(wire.NodeID{}) {
					return errors.New("expected public keys of 64 hex digits, separated by +")
				}
				v.Keys = append(v.Keys, wire.NodeID(raw))
			}
			return nil
		},
	}, "keys", "amount", "end")
	if err == nil {
		f.Vaults = append(f.Vaults, v)
	}
	return err
}

func (f *launchFlags) addPoET(text string) error {
	var p launch.PoET
	err := parseFields(text, map[string]func(string) error{
		"name":        func(text string) error { p.Name = text; return nil },
		"url":         func(text string) error { p.URL = text; return nil },
		"phase-shift": positiveDuration(&p.PhaseShift), "cycle-gap": positiveDuration(&p.CycleGap),
	}, "name")
	if err == nil {
		f.Services.PoETs = append(f.Services.PoETs, p)
	}
	return err
}

// parseFields parses KEY=VALUE pairs with commas between them.
func parseFields(text string, fields map[string]func(string) error, required ...string) error {
	seen := make(map[string]bool)
	for pair := range strings.SplitSeq(text, ",") {
		key, value, _ := strings.Cut(strings.TrimSpace(pair), "=")
		if fields[key] == nil || seen[key] {
			return fmt.Errorf("the key %q is unknown or repeated", key)
		}
		if err := fields[key](value); err != nil {
			return fmt.Errorf("%s: %w", key, err)
		}
		seen[key] = true
	}
	if i := slices.IndexFunc(required, func(key string) bool { return !seen[key] }); i >= 0 {
		return fmt.Errorf("%s= is missing", required[i])
	}
	return nil
}

func unsigned[T ~uint8 | ~uint32](to *T, bits int) func(string) error {
	return func(text string) error {
		n, err := strconv.ParseUint(text, 10, bits)
		*to = T(n)
		return err
	}
}

func positiveDuration(to *time.Duration) func(string) error {
	return func(text string) (err error) {
		if *to, err = time.ParseDuration(text); err != nil || *to <= 0 {
			return errors.New("expected a duration such as 12h")
		}
		return nil
	}
}
