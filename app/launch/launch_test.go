package launch

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v4"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/certifier"
)

var now = time.Date(2028, 3, 1, 12, 0, 0, 0, time.UTC)

// options returns the options of a network with the flags of a node, and a file if the first one is JSON.
func options(t *testing.T, args ...string) Options {
	t.Helper()
	in := config.Input{Optional: true, Args: args}
	if len(args) > 0 && args[0][0] == '{' {
		in.File, in.Args = []byte(args[0]), args[1:]
	}
	cfg, _, err := config.Resolve(in)
	require.NoError(t, err)
	return Options{Name: "demo", Config: cfg, Now: func() time.Time { return now }}
}

// create returns a network, and the settings that a member reads from its file.
func create(t *testing.T, o Options) (*Network, *config.Config) {
	t.Helper()
	n, err := Create(t.Context(), filepath.Join(t.TempDir(), "net"), o)
	require.NoError(t, err)
	member, _, err := config.Resolve(config.Input{
		Path: filepath.Join(n.dir, ConfigFile),
		Args: []string{"--smeshing-start", "--coinbase", address.Text(n.Params.HRP, wire.Address{9: 1})},
	})
	require.NoError(t, err)
	require.NoError(t, member.Check())
	return n, member
}

func refusal(t *testing.T, o Options) error {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "net")
	_, err := Create(t.Context(), dir, o)
	require.Error(t, err)
	require.NoDirExists(t, dir)
	return err
}

func (n *Network) read(t *testing.T, name string) []byte {
	raw, err := os.ReadFile(filepath.Join(n.dir, name))
	require.NoError(t, err)
	return raw
}

func TestCreate_InheritsNothingOfMainnetButItsRules(t *testing.T) {
	n, member := create(t, options(t, `{"smeshing": {"smeshing-coinbase": "secret"}, "smeshery": {"name": "x"}}`))
	expected := network.Mainnet()
	expected.Genesis = network.Genesis{
		Time: now.Add(time.Hour), ExtraData: "demo",
		Accounts: []network.GenesisAccount{{Address: address.Text("sm", wire.Address{})}},
	}
	expected.Hare3.EnableLayer, expected.Hare3.Committee, expected.Hare3.Upgrade.Layer = 0, 800, 0
	expected.Hare3.Upgrade.Size = 800
	expected.Poet.PhaseShift, expected.Poet.CycleGap = 252*time.Hour, 30*time.Hour
	expected.Poet.GracePeriod, expected.Poet.PositioningATXSelectionTimeout = 1650*time.Minute, 22*time.Hour
	expected.Tortoise.WindowSize = 8064
	expected.Beacon.RoundsNumber = 0
	expected.Tortoise.HistoricalWindows = []network.WindowInterval{{Window: 8064}}
	expected.Tortoise.MinimalActiveSetWeight = []network.EpochWeight{{}}
	expected.ATXVersions = []network.ATXVersion{{Epoch: 45, Version: 1}, {Epoch: 1065220, Version: 2}}
	expected.Post.K3 = 37
	expected.RuleVersions = network.RuleSchedule{{Epoch: 1, Version: network.StrictRules}}
	require.Equal(t, expected, n.Params)
	require.Equal(t, "demo", member.NetworkName())
	require.Equal(t, []string{"http://127.0.0.1:10010"}, member.PoetURLs())
	key, err := keyfile.LoadSeed(filepath.Join(n.dir, KeysDir, "bootstrap.key"))
	require.NoError(t, err)
	require.Equal(t, fmt.Sprintf("http://127.0.0.1:10020/ed25519-%x", key.Public()), member.Bootstrap.URL)
	require.Len(t, member.P2P.Bootnodes, 1)
	require.True(t, member.P2P.PrivateNetwork)
	require.NotRegexp(t, `secret|"name"|spacemesh\.network`, string(n.public))
	require.Contains(t, strings.Join(n.Notes, "\n"), "smeshing.smeshing-coinbase, smeshery.name")

	_, err = Create(t.Context(), n.dir, options(t))
	require.ErrorContains(t, err, "not empty")
	require.Equal(t, n.public, n.read(t, ConfigFile))
}

func TestCreate_SecondHostHasEveryService(t *testing.T) {
	o := options(t)
	o.Services = Services{Host: "a.example", SecondHost: "b.example"}
	n, member := create(t, o)
	require.Equal(t, []string{"http://a.example:10010", "http://b.example:10011"}, member.PoetURLs())
	require.Empty(t, n.services.schedules(), "both PoETs have one phase")
	require.Equal(t, []string{"http://b.example:10021"}, member.Smeshery.BootstrapMirrors)
	require.Len(t, member.P2P.Bootnodes, 2)
	require.Contains(t, member.P2P.Bootnodes[1], "/dns4/b.example/tcp/7514/")
	require.Contains(t, n.Guide(n.dir), "--bootstrap-listener :10021")
	require.Contains(t, string(n.read(t, "values.yaml")), "http://b.example:10021")
	require.NotContains(t, string(n.read(t, servicesFile)), SecondPoET)
	require.Regexp(t, `(?s)advertise: /dns4/b.example/tcp/7514.*second: \{\}`, string(n.read(t, secondFile)))
}

func TestGuide_PacksOnlyWhatTheSecondHostUses(t *testing.T) {
	o := options(t)
	o.Services = Services{Host: "a.example", SecondHost: "b.example", Certifier: true}
	n, _ := create(t, o)
	_, steps, _ := strings.Cut(n.Guide("."), "Pack its files:")
	pack, start, _ := strings.Cut(steps, "Move that archive")
	start, _, _ = strings.Cut(start, "A member joins")
	path := regexp.MustCompile(`[\w/-]+\.(?:key|json|pub)\b`)
	require.Subset(t, path.FindAllString(pack, -1), path.FindAllString(start, -1))
	require.Equal(t, []string{"keys/bootnode-1.key", "keys/poet-second.key", "keys/bootstrap.key"},
		regexp.MustCompile(`keys/\S+\.key`).FindAllString(pack, -1))
	for _, file := range n.secondFiles() {
		require.FileExists(t, filepath.Join(n.dir, file))
	}
}

func TestCreate_ScalesTimesThatAreNotSet(t *testing.T) {
	for _, preset := range []string{"", "testnet", "fastnet"} {
		for _, layer := range []string{"5s", "1m", "20m"} {
			for _, layers := range []string{"4", "20", "8064"} {
				if preset == "testnet" && layers == "4" {
					continue // its beacon has 20 rounds
				}
				t.Run(preset+"/"+layer+"/"+layers, func(t *testing.T) {
					o := options(t, "--preset="+preset, "--layer-duration", layer, "--layers-per-epoch", layers,
						"--post-labels-per-unit", "1024")
					n := &Network{cfg: o.Config}
					require.NoError(t, n.prepareNew(&o))
					var err error
					n.services, err = newServices(&o, n.cfg)
					require.NoError(t, err)
					require.NoError(t, n.resolve())
				})
			}
		}
	}
}

func TestCreate_ExplainsWhatDoesNotWorkTogether(t *testing.T) {
	const fast = "--preset=fastnet "
	for args, expected := range map[string]string{
		"--layer-duration 1s": "messages need at least 100ms",
		`{"hare3":{"round-duration":"2s","iterations-limit":1}} ` + fast: "a block takes 19s, but a layer is only 15s",
		"--layers-per-epoch 6":                                "proofs do not fit in the cycle gap",
		"--post-labels-per-unit 4294967296 " + fast:           "2 units of 64 GiB", // fits only on average
		"--post-labels-per-unit 1099511627776":                "4 units of 16 TiB",
		"--layers-per-epoch 4000000":                          "more than a year",
		"--layers-per-epoch 0":                                "0 layers",
		"--layer-duration 0s":                                 "expected more than 0",
		"--post-labels-per-unit 0":                            "expected 1 or more",
		"--post-labels-per-unit 2":                            "proofs need",
		"--grace-period 0s":                                   "before identities have registered",
		"--tortoise-hdist 1":                                  "at least tortoise-zdist",
		"--tortoise-window-size 0":                            "expected 1 or more",
		"--post-k2 1000":                                      "that an ATX allows",
		"--post-k1 5":                                         "often find no proof",
		`{"hare3":{"leaders":0}}`:                             "0 leaders",
		"--cycle-gap 400h --layers-per-epoch 4032":            "no time is left for PoET rounds",
		"--tick-size 99999999999":                             "less than one tick",
		fast + "--phase-shift 58s --cycle-gap 10s":            "count for the next one only until 45s",
		`{"hare3":{"enable":false}}`:                          "no hare version",
		`{"genesis":{"genesis-time":"2020-01-01T00:00:00Z"}}`: "--from-checkpoint",
	} {
		err := refusal(t, options(t, strings.Fields(args)...))
		require.ErrorAs(t, err, new(config.Problems), args)
		require.ErrorContains(t, err, expected, args)
	}
}

func TestCreate_RefusesInvalidFundsAndServices(t *testing.T) {
	account := func(hrp string, balance uint64) network.GenesisAccount {
		return network.GenesisAccount{Address: address.Text(hrp, wire.Address{9: 1}), Balance: balance}
	}
	for expected, change := range map[string]func(*Options){
		"begin with sm1":  func(o *Options) { o.Accounts = append(o.Accounts, account("stest", 1)) },
		"funded twice":    func(o *Options) { o.Accounts = append(o.Accounts, account("sm", 1), account("sm", 2)) },
		"could overflow":  func(o *Options) { o.Accounts = append(o.Accounts, account("sm", 1<<63)) },
		"expected 1 to 1": func(o *Options) { o.Vaults = []Vault{{Keys: make([]wire.NodeID, 1), Required: 2}} },
		"--name":          func(o *Options) { o.Name = "../x" },
		"--host":          func(o *Options) { o.Services.Host = "a.example:80" },
		"1.2.3.999":       func(o *Options) { o.Services.Host = "1.2.3.999" },
		"a..example":      func(o *Options) { o.Services.Host = "a..example" },
		"expected a URL":  func(o *Options) { o.Services.CertifierURL = "http://a.example:99999" },
		"append a path":   func(o *Options) { o.Services.BootstrapURL = "http://a.example/?b" },
		"HOST:PORT":       func(o *Options) { o.Services.Bootnodes = []string{"0.0.0.0:7513"} },
		"--bootstrap-url": func(o *Options) { o.Services.BootstrapURL = "a.example" },
		"two services":    func(o *Options) { o.Services.BootstrapURL = "http://127.0.0.1:10010" },
		"up to 15":        func(o *Options) { o.Services.PoETs = []PoET{{Name: "../x"}} },
		"late: proofs":    func(o *Options) { o.Services.PoETs = []PoET{{Name: "late", CycleGap: time.Minute}} },
		"is reserved":     func(o *Options) { o.Services.PoETs = []PoET{{Name: "auto", CycleGap: 24 * time.Hour}} },
	} {
		o := options(t)
		change(&o)
		require.ErrorContains(t, refusal(t, o), expected)
	}
}

func TestCreate_FundsExactly(t *testing.T) {
	const odd = 1<<60 + 1 // a float cannot hold it
	o, owner := options(t), vm.MultisigArgs{Required: 2, Keys: []wire.NodeID{{1}, {2}}}
	rich := address.Text("sm", wire.Address{9: 1})
	o.Accounts = []network.GenesisAccount{{Address: rich, Balance: odd}}
	o.Vaults = []Vault{{Keys: owner.Keys, Required: 2, Amount: 400, Start: 10, End: 20}}
	n, member := create(t, o)
	vault := address.Text("sm", vm.Principal(vm.Vault, &vm.VaultArgs{
		Owner: vm.Principal(vm.Vesting, &owner), Total: 400, Initial: 100, Start: 10, End: 20,
	}))
	payer := address.Text("sm", vm.Principal(vm.Vesting, &owner))
	require.Equal(t, config.Accounts{rich: odd, vault: 400, payer: ownerFunds}, member.Genesis.Accounts)
	require.Contains(t, string(n.read(t, vaultsFile)), vault)
}

func TestCreate_KeysAndValuesMatchThePublicFile(t *testing.T) {
	o := options(t, "--preset", "fastnet")
	o.Test = true
	o.Services = Services{
		Release: "net", Bootnodes: []string{"", "[2001:db8::1]:9"}, Certifier: true,
		PoETs: []PoET{{Name: "second"}, {Name: "late", PhaseShift: 50 * time.Second}},
	}
	n, member := create(t, o)
	for i, host := range []string{"/dns4/net-bootnode-0/tcp/7513", "/ip6/2001:db8::1/tcp/9"} {
		key, err := peer.ParseKeyFile(n.read(t, BootnodeKey("", i)))
		require.NoError(t, err)
		require.Equal(t, host+"/p2p/"+key.ID().String(), member.P2P.Bootnodes[i])
	}
	require.Equal(t, []string{"http://net-poet-main:10010", "http://net-poet-second:10010"}, member.PoetURLs())
	key, err := keyfile.LoadSeed(PoETKey(n.dir, "second"))
	require.NoError(t, err)
	require.EqualValues(t, key.Public(), member.Main.PoetServers[1].Pubkey)
	require.NoError(t, filepath.WalkDir(filepath.Join(n.dir, KeysDir), func(path string, d fs.DirEntry, _ error) error {
		info, err := d.Info()
		require.Zero(t, info.Mode()&0o077, path)
		return err
	}))

	var values struct {
		Network string
		Config  map[string]any
	}
	require.NoError(t, yaml.Unmarshal(n.read(t, valuesFile), &values))
	raw, err := json.Marshal(values.Config)
	require.NoError(t, err)
	pod, _, err := config.Resolve(config.Input{File: raw, Args: []string{"--preset", values.Network}})
	require.NoError(t, err)
	params, err := pod.Params()
	require.NoError(t, err)
	require.Equal(t, n.Params, params)
	var schedules config.PoetSchedules
	require.NoError(t, schedules.UnmarshalText(n.read(t, schedulesFile)))
	require.Equal(t, pod.Smeshery.PoetSchedules, schedules)
	require.Equal(t, "http://net-poet-late:10010", schedules[0].PoetServers[0].Address)

	t.Setenv("CERTIFIER_SIGNING_KEY_FILE", filepath.Join(n.dir, KeysDir, certifierKeyFile))
	settings, err := certifier.Parse(certifierFile, n.read(t, certifierFile))
	require.NoError(t, err)
	signer, err := settings.Config()
	require.NoError(t, err)
	require.Equal(t, n.services.certifierKey, signer.Key())
	require.Equal(t, n.services.certifierPublicKey()+"\n", string(n.read(t, certifierPublicKeyFile)))
	verifies, err := settings.Params()
	require.NoError(t, err)
	require.Equal(t, n.Params.Post.PowDifficulty, verifies.PowDifficulty)
	require.Contains(t, string(n.read(t, servicesFile)), n.services.certifierPublicKey())
}
