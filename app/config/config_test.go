package config

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"math/big"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

func resolve(t *testing.T, file string, args ...string) *Config {
	t.Helper()
	c, _, err := Resolve(Input{File: []byte(file), Args: args, Place: recorded})
	require.NoError(t, err)
	return c
}

// problems returns the paths for which Check reports a problem.
func problems(c *Config) (paths []string) {
	var p Problems
	if errors.As(c.Check(), &p) {
		for _, problem := range p {
			paths = append(paths, problem.Path)
		}
	}
	return slices.Compact(paths)
}

func TestTable_DescribesEverySetting(t *testing.T) {
	var rows, fields []string
	for _, s := range table() {
		rows = append(rows, s.Path)
		require.Contains(t, []Kind{Local, Network, Scheduled, Pinned, Unused}, s.Kind, s.Path)
		require.Equal(t, s.Kind == Unused, s.Help == "", s.Path)
	}
	for _, l := range new(Settings).leaves() {
		fields = append(fields, l.path)
	}
	require.ElementsMatch(t, fields, rows)
}

func TestCheck_AcceptsPresets(t *testing.T) {
	for _, name := range columns[1:] {
		c, _, err := Resolve(Input{Preset: name, Optional: true})
		require.NoError(t, err)
		require.NoError(t, c.Check(), name)
	}
}

func TestCheck_NamesInvalidSettings(t *testing.T) {
	standalone := func(args ...string) *Config { return resolve(t, `{"preset":"standalone"}`, args...) }
	for path, c := range map[string]*Config{
		"poet.cycle-gap": standalone("--cycle-gap", "60s"),
		"main.layer-duration": standalone("--layer-duration", "1s",
			"--layers-per-epoch", "80"),
		"main.layers-per-epoch": resolve(t,
			`{"preset":"standalone","main":{"layers-per-epoch":-1}}`),
		"main.poet-servers":                standalone("--poet-servers", "[]"),
		"api.publicservices":               resolve(t, `{"api":{"publicservices":["node","nod"]}}`),
		"api.privateservices":              resolve(t, `{"api":{"privateservices":["admin","admin"]}}`),
		"api.grpc-json-listener":           standalone("--grpc-json-listener", "9000"),
		"logging.log-encoder":              standalone("--log-encoder", "xml"),
		"logging.hare":                     resolve(t, `{"logging":{"hare":"loud"}}`),
		"hare3.disable-layer":              resolve(t, `{"hare3":{"disable-layer":5}}`),
		"poet.phase-shift":                 standalone("--phase-shift", "2m"),
		"main.network-hrp":                 resolve(t, `{"main":{"network-hrp":"SM"}}`),
		"post.post-min-numunits":           standalone("--post-min-numunits", "3"),
		"poet.grace-period":                standalone("--grace-period", "31s"),
		"main.tick-size":                   standalone("--tick-size", "0"),
		"post.post-k2":                     standalone("--post-k2", "0"),
		"smeshery.log-level":               standalone("--log-level", "loud"),
		"smeshery.poet-registrations":      standalone("--poet-registrations", "-1"),
		"smeshery.identities":              standalone("--identities", "-5"),
		"smeshery.poet-listener":           standalone("--poet-listener", "x"),
		"smeshery.poet-rpc-listener":       standalone("--poet-rpc-listener", "127.0.0.1"),
		"smeshery.poet-pow-difficulty":     standalone("--poet-pow-difficulty", "33"),
		"smeshery.connections":             standalone("--connections", "0"),
		"smeshery.serve-bandwidth":         standalone("--serve-bandwidth", "10"),
		"smeshery.connections-per-address": standalone("--connections-per-address", "-1"),
		"smeshery.request-timeout":         standalone("--request-timeout", "0s"),
		"smeshery.metrics-listener":        standalone("--metrics-listener", "127.0.0.1:99999"),
		"fetch.batchsize":                  resolve(t, `{"fetch":{"batchsize":101}}`),
		"poet.retry-max":                   resolve(t, `{"poet":{"retry-max":-1}}`),
		"p2p.p2p-reachability":             resolve(t, `{"p2p":{"p2p-reachability":"yes"}}`),
		"smeshery.api-cores":               standalone("--api-cores", "-1"),
		"smeshery.api-streams":             standalone("--api-streams", "0"),
		"smeshery.lease-ttl":               standalone("--lease-ttl", "10ms"),
		"post.post-labels-per-unit":        standalone("--post-labels-per-unit", "0"),
		"smeshing.smeshing-coinbase": standalone("--coinbase",
			"sm1qqqqqqz9rf583slhn38g6q6a562ctltv9fv5w8q2gdz9k"),
		"smeshing.smeshing-opts.smeshing-opts-numunits": standalone("--smeshing-opts-numunits", "3"),
		"smeshing.smeshing-opts.smeshing-opts-scrypt.n": resolve(t,
			`{"smeshing":{"smeshing-opts":{"smeshing-opts-scrypt":{"n":3}}}}`),
		"hare-eligibility.eligibility-confidence-param": standalone("--eligibility-confidence-param", "10"),
	} {
		require.Contains(t, problems(c), path)
		require.Contains(t, c.Check().Error(), path)
	}
	require.Contains(t, standalone("--cycle-gap", "60s").Check().Error(),
		"--cycle-gap (poet.cycle-gap): 1m0s, but an epoch is only 1m0s")
	require.Contains(t, problems(resolve(t, `{}`, "--smeshing-start")), "smeshing.smeshing-coinbase")
}

func TestCheck_ReadsFiles(t *testing.T) {
	dir := t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	pair(t, at("cert.pem"), at("key.pem"))
	require.NoError(t, os.WriteFile(at("text"), []byte("no certificate"), 0o600))
	tls := func(ca, cert, key string) *Config {
		return resolve(t, `{}`, "--grpc-tls-listener", "127.0.0.1:9094", "--gprc-tls-ca-cert", ca,
			"--grpc-tls-cert", cert, "--grpc-tls-key", key)
	}
	require.Equal(t, []string{"api.grpc-tls-ca-cert", "api.grpc-tls-cert", "api.grpc-tls-key"},
		problems(resolve(t, `{}`, "--grpc-tls-listener", "127.0.0.1:9094")))
	require.Empty(t, problems(tls(at("cert.pem"), at("cert.pem"), at("key.pem"))))
	require.Equal(t, []string{"api.grpc-tls-ca-cert"}, problems(tls(at("text"), at("cert.pem"), at("key.pem"))))
	require.Equal(t, []string{"api.grpc-tls-ca-cert"}, problems(tls(at("nothing"), at("cert.pem"), at("key.pem"))))
	require.Equal(t, []string{"api.grpc-tls-cert"}, problems(tls(at("cert.pem"), at("cert.pem"), at("text"))))
	require.Equal(t, []string{"api.grpc-tls-cert"}, problems(tls(at("cert.pem"), at("nothing"), at("key.pem"))))
	nats := func(ca, cert, key string) []string {
		return problems(resolve(t, `{}`, "--nats-tls-ca-cert", ca, "--nats-tls-cert", cert, "--nats-tls-key", key))
	}
	require.Empty(t, nats(at("cert.pem"), at("cert.pem"), at("key.pem")))
	require.Empty(t, nats(at("cert.pem"), "", ""))
	require.Equal(t, []string{"smeshery.nats-tls-ca-cert"}, nats(at("text"), "", ""))
	require.Equal(t, []string{"smeshery.nats-tls-cert"}, nats("", "", at("key.pem")))
	require.Equal(t, []string{"smeshery.nats-tls-cert"}, nats("", at("text"), at("key.pem")))
	require.Equal(t, []string{"smeshery.nats-tls-key"}, nats("", at("cert.pem"), ""))
	require.Equal(t, []string{"smeshery.log-file"}, problems(resolve(t, `{}`, "--log-file", at("nothing/log"))))
	require.Equal(t, []string{"main.data-folder"}, problems(resolve(t, `{}`, "--data-folder", at("text"))))
}

// pair writes a self-signed certificate and its key.
func pair(t *testing.T, cert, key string) {
	t.Helper()
	public, private, err := ed25519.GenerateKey(rand.Reader)
	require.NoError(t, err)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour), IsCA: true, BasicConstraintsValid: true,
	}
	signed, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	require.NoError(t, err)
	raw, err := x509.MarshalPKCS8PrivateKey(private)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(cert, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed}), 0o600))
	require.NoError(t, os.WriteFile(key, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: raw}), 0o600))
}

// A standalone network has a local PoET unless the settings name others. An exported file
// resolves to the same PoETs.
func TestPoetURLs_LocalAndExternal(t *testing.T) {
	const others = `[{"address":"http://127.0.0.1:5000"},{"address":"https://poet.example"}]`
	for _, c := range []struct {
		args   []string
		listen string
		urls   []string
	}{
		{nil, "127.0.0.1:10010", []string{"http://127.0.0.1:10010"}},
		{[]string{"--poet-listener", "0.0.0.0:7"}, "0.0.0.0:7", []string{"http://127.0.0.1:7"}},
		{[]string{"--poet-listener", "10.0.0.1:7"}, "10.0.0.1:7", []string{"http://10.0.0.1:7"}},
		{[]string{"--poet-servers", others}, "", []string{"http://127.0.0.1:5000", "https://poet.example"}},
		{
			[]string{"--poet-servers", others, "--poet-listener", ":7"}, ":7", []string{
				"http://127.0.0.1:7", "http://127.0.0.1:5000", "https://poet.example",
			},
		},
	} {
		first := resolve(t, `{"preset":"standalone"}`, c.args...)
		require.Empty(t, problems(first))
		raw, err := first.Export()
		require.NoError(t, err)
		for _, cfg := range []*Config{first, resolve(t, string(raw))} {
			require.Equal(t, c.listen, cfg.Smeshery.PoET.Listen, c.args)
			require.Equal(t, c.urls, cfg.PoetURLs(), c.args)
		}
	}
	require.Contains(t, problems(resolve(t, `{"preset":"standalone"}`, "--poet-servers", `[{"address":"http://"}]`)),
		"main.poet-servers")
}

func TestResolve_NotesChangedNumbers(t *testing.T) {
	c := resolve(t,
		`{"main":{"layers-per-epoch":1.5,"tick-size":18446744073709551615,"txs-per-proposal":9223372036854775808,`+
			`"layer-duration":-1e6}}`)
	require.EqualValues(t, 1, c.Main.LayersPerEpoch)
	require.EqualValues(t, uint64(1<<63), c.Main.TickSize)
	require.EqualValues(t, int64(-1<<63), c.Main.TxsPerProposal)
	require.Equal(t, -time.Millisecond, c.Main.LayerDuration)
	require.Len(t, c.Inexact(), 3)
	require.Contains(t, problems(c), "main.txs-per-proposal")
	c = resolve(t, `{"main":{"tick-size":"18446744073709551615"},"genesis":{"accounts":{"a":9007199254740993,`+
		`"b":"9007199254740993"}}}`)
	require.EqualValues(t, uint64(1<<64-1), c.Main.TickSize)
	require.Equal(t, Accounts{"a": 1 << 53, "b": 1<<53 + 1}, c.Genesis.Accounts)
	require.Len(t, c.Inexact(), 1)
}

func TestResolve_CompletesValues(t *testing.T) {
	c := resolve(t, `{"p2p":{"gossip-peer-outbound-queue-size":0},"main":{"layer-duration":"1m"}}`,
		"--bootnodes", "x,y", "--listen", "/ip4/1.2.3.4", "--data-dir", "/d", "--metrics")
	require.Equal(t, []string{"x", "y"}, c.P2P.Bootnodes)
	require.Equal(t, settings.Addresses{"/ip4/1.2.3.4"}, c.P2P.Listen)
	require.Equal(t, 8192, c.P2P.OutboundQueue)
	require.Equal(t, 30*time.Second, c.Syncer.Interval)
	require.Equal(t, "/d/p2p", c.P2P.Dir)
	require.Equal(t, "/d/post", c.Smeshing.Opts.DataDir)
	require.Equal(t, "0.0.0.0:1010", c.Smeshery.MetricsListener)
}

// Keys may be whole paths, and their case is ignored.
func TestResolve_KeysInEverySpelling(t *testing.T) {
	for file, want := range map[string]uint64{
		`{"main.layers-per-epoch":7}`:                                             7,
		`{"MAIN":{"Layers-Per-Epoch":7,"tick-size":null}}`:                        7,
		`{"main":{"tick-size":1},"main.layers-per-epoch":7,"main.nonsense.x":{}}`: 7,
	} {
		require.EqualValues(t, want, resolve(t, file).Main.LayersPerEpoch, file)
	}
	for file, message := range map[string]string{
		`{"main.x":1}`:                    "'main' has invalid keys: x",
		`{"fetch":{"servers":{"a.b":1}}}`: "'fetch.servers[a]' has invalid keys: b",
		`{"main":{"layers-per-epoch.x":1e6}}`: "'main.layers-per-epoch' expected type 'uint32', " +
			"got unconvertible type 'map[string]interface {}', value: 'map[x:1e+06]'",
	} {
		_, _, err := Resolve(Input{File: []byte(file)})
		require.EqualError(t, err, "unmarshal config: 1 error(s) decoding:\n\n* "+message)
	}
}

// With "*" still in the list, the node would initialize data for the identities of post-services.
func TestResolve_OwnFlagReplacesAList(t *testing.T) {
	for _, file := range []string{`{}`, `{"preset":"standalone"}`, `{"smeshery":{"post-init-keys":["*"]}}`} {
		args := []string{"--post-init-keys", "a.key,b.key", "--post-init-keys", "c.key"}
		c, _, err := Resolve(Input{File: []byte(file), Args: args})
		require.NoError(t, err)
		require.Equal(t, keyfile.Patterns{"a.key", "b.key", "c.key"}, c.Smeshery.InitKeys, file)
	}
}

// A list or map in a file replaces the default; a committee's upgrade is merged with it.
func TestResolve_ReplacesListsAndMaps(t *testing.T) {
	c := resolve(t,
		`{"hare3":{"committeeupgrade":{"layer":5}},"main":{"db-skip-migrations":[null,"3"]},`+
			`"genesis":{"accounts":{"b":2}}}`)
	require.Equal(t, &Upgrade{Layer: 5, Size: 50}, c.Hare3.CommitteeUpgrade)
	require.Equal(t, []int{0, 3}, c.Main.DBSkipMigrations)
	require.Equal(t, Accounts{"b": 2}, c.Genesis.Accounts)
}

func TestResolve_FlagsInEverySpelling(t *testing.T) {
	c, rest, err := Resolve(Input{
		Args: []string{
			"one", "-p=fastnet", "-d/data", "--metrics", "--tick-size=7", "--coinbase", "c", "--smeshing-start=false",
			"--", "--two",
		},
		File: []byte(`{}`),
	})
	require.NoError(t, err)
	require.Equal(t, []string{"one", "--two"}, rest)
	require.True(t, c.Main.Metrics)
	require.False(t, c.Smeshing.Start)
	require.Equal(t, "/data", c.Main.DataFolder)
	require.EqualValues(t, 7, c.Main.TickSize)
	require.Equal(t, "c", c.Smeshing.Coinbase)
	require.True(t, c.IsSet("main.tick-size"))
	require.False(t, c.IsSet("main.layer-duration"))
	for text, args := range map[string][]string{
		"flag needs an argument: --preset":                   {"--preset"},
		"unknown shorthand flag: 'x' in -x":                  {"-x"},
		`invalid argument "x" for "--tick-size" flag: `:      {"--tick-size", "x"},
		`invalid argument "x" for "--metrics" flag: `:        {"--metrics=x"},
		`invalid argument "a" for "-a, --accounts" flag: a `: {"-a", "a"},
		"bad flag syntax: --=":                               {"--="},
		"bad flag syntax: ---preset":                         {"---preset", "fastnet"},
		"flag needs an argument: 'd' in -d":                  {"-d"},
	} {
		_, _, err := Resolve(Input{Args: args, File: []byte(`{}`)})
		require.ErrorContains(t, err, text)
	}
}

func TestResolve_ReadsFiles(t *testing.T) {
	_, _, err := Resolve(Input{})
	require.EqualError(t, err, "opening config file: open : no such file or directory")
	c, _, err := Resolve(Input{Optional: true, Preset: "standalone"})
	require.NoError(t, err)
	require.True(t, c.Main.Standalone)
	path := filepath.Join(t.TempDir(), "c.json")
	require.NoError(t, os.WriteFile(path, []byte(`{"main":{"tick-size":9}}`), 0o600))
	c, _, err = Resolve(Input{Args: []string{"-c", path}})
	require.NoError(t, err)
	require.EqualValues(t, 9, c.Main.TickSize)
	_, _, err = Resolve(Input{File: []byte(strings.Repeat(" ", 5<<20))})
	require.ErrorContains(t, err, "more than")
}

func TestChanges_ListsWhatDiffersFromThePreset(t *testing.T) {
	c := resolve(t, `{"preset":"fastnet","main":{"tick-size":5,"db-connections":5}}`)
	changes, err := c.Changes()
	require.NoError(t, err)
	require.Equal(t, []Change{{"main.tick-size", "100", "5"}}, changes)
	require.Panics(t, func() { c.IsSet("main.tick-siez") })
}

// No value of any type makes a setting panic.
func TestResolve_ValuesOfWrongTypes(t *testing.T) {
	needs.Time(t)
	seen := make(map[reflect.Type]bool)
	for _, s := range new(Settings).leaves() {
		values := []string{`-7.5`, `""`}
		if !seen[s.value.Type()] {
			values = append(values, `[[]]`, `"\u0000"`, `{"a":{"b":[1]}}`, `1e400`, `true`, `[{"x":1}]`)
		}
		seen[s.value.Type()] = true
		for _, raw := range values {
			var file any = json.RawMessage(raw)
			parts := strings.Split(s.path, ".")
			slices.Reverse(parts)
			for _, part := range parts {
				file = map[string]any{part: file}
			}
			text, err := json.Marshal(file)
			require.NoError(t, err)
			c, _, err := Resolve(Input{File: text})
			if err == nil {
				_ = c.Check()
				_, err = c.Export()
				require.NoError(t, err, "%s %s", s.path, raw)
				_, _ = c.Params()
			}
		}
	}
}

func FuzzResolve(f *testing.F) {
	for _, s := range []string{
		`{}`, `{"preset":"fastnet","main":{"atx-versions":{"2":2}}}`,
		`{"hare3":{"committeeupgrade":{"layer":1}}}`, `{"p2p":{"listen":"/ip4/1"}}`,
	} {
		f.Add([]byte(s), "--bootnodes x -p fastnet")
	}
	f.Fuzz(func(t *testing.T, file []byte, args string) {
		c, _, err := Resolve(Input{
			File: append([]byte{}, file...), Args: strings.Fields(strings.ReplaceAll(args, "config", "")),
		})
		if err != nil {
			return
		}
		_ = c.Check()
		_, _ = c.Params()
		_, err = c.Export()
		require.NoError(t, err)
	})
}

func TestEnvironment_OverridesFileButNotFlags(t *testing.T) {
	c, _, err := Resolve(Input{
		File: []byte(`{"main":{"layer-duration":"20s","layers-per-epoch":5,"tick-size":6}}`),
		Environ: []string{
			"SMESHERY_PRESET=fastnet", "SMESHERY_MAIN_LAYER_DURATION=30s",
			"SMESHERY_MAIN_TICK_SIZE=7", "SMESHERY_LOG_LEVEL=debug",
			"SMESHERY_P2P_BOOTNODES=a,b",
			"SMESHERY_GENESIS_ACCOUNTS=a=1,b=2", `SMESHERY_MAIN_POET_SERVERS=[{"address":"http://a"}]`,
			"SMESHERY_MAIN_LAYERS_PER_EPOCH=", "SMESHERY_NATS_SERVICE_HOST=10.0.0.1", "HOME=/",
		},
		Args: []string{"--tick-size", "8"},
	})
	require.NoError(t, err)
	require.Equal(t, "fastnet", c.Preset)
	require.Equal(t, 30*time.Second, c.Main.LayerDuration)
	require.EqualValues(t, 5, c.Main.LayersPerEpoch, "an empty variable is ignored")
	require.EqualValues(t, 8, c.Main.TickSize)
	require.Equal(t, "debug", c.Smeshery.LogLevel)
	require.Equal(t, []string{"a", "b"}, c.P2P.Bootnodes)
	require.Equal(t, Accounts{"a": 1, "b": 2}, c.Genesis.Accounts)
	require.Equal(t, Poets{{Address: "http://a"}}, c.Main.PoetServers)
	require.True(t, c.IsSet("main.layer-duration"))
	require.Equal(t, []string{"$SMESHERY_NATS_SERVICE_HOST"}, c.Ignored())

	_, _, err = Resolve(Input{Optional: true, Environ: []string{"SMESHERY_MAIN_LAYER_DURATION=5x"}})
	require.ErrorContains(t, err, "main.layer-duration")
}

func TestEnvironment_HasOneVariableForEachSetting(t *testing.T) {
	names := make(map[string]string)
	for _, r := range table() {
		require.Empty(t, names[r.Variable()], r.Path)
		names[r.Variable()] = r.Path
	}
}

func TestFiles_MayBeYAMLAndTOML(t *testing.T) {
	for name, text := range map[string]string{
		"c.yaml": "main:\n  layer-duration: 7s\n  tick-size: 9007199254740993\n",
		"c.toml": "[main]\nlayer-duration = \"7s\"\ntick-size = 9007199254740993\n",
	} {
		path := filepath.Join(t.TempDir(), name)
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		c, _, err := Resolve(Input{Args: []string{"-c", path}})
		require.NoError(t, err)
		require.Equal(t, 7*time.Second, c.Main.LayerDuration)
		require.EqualValues(t, 1<<53+1, c.Main.TickSize)
		require.NoError(t, c.Inexact())
	}
}

func TestResolve_AcceptsTheSettingsOfVersion18(t *testing.T) {
	c := resolve(t, `{"main":{"db-conn-idle-timeout":"1s"},"syncer":{"reconc-sync":{"enable":true,"a":{"b":1}}}}`)
	require.Equal(t, []string{"main.db-conn-idle-timeout", "syncer.reconc-sync"}, c.Ignored())
	require.NoError(t, c.Inexact())
}

func TestResolve_FileOfAnEditorOnWindows(t *testing.T) {
	require.Equal(t, "x", resolve(t, "\ufeff{\r\n\"smeshery\": {\"name\": \"x\"}}\r\n").Smeshery.Name)
}
