package configfile_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/mitchellh/mapstructure"
	"github.com/pelletier/go-toml/v2"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v4"

	"github.com/smeshery/smeshery/internal/platform/configfile"
	"github.com/smeshery/smeshery/internal/platform/literal"
)

type format struct {
	name      string
	marshal   func(any) ([]byte, error)
	unmarshal func([]byte, any) error
}

var formats = []format{
	{"a.json", json.Marshal, json.Unmarshal},
	{"A.YAML", yaml.Marshal, yaml.Unmarshal},
	{"a.toml", toml.Marshal, toml.Unmarshal},
}

func asJSON(t *testing.T, value any) string {
	t.Helper()
	raw, err := json.Marshal(value)
	require.NoError(t, err)
	return string(raw)
}

func randomSection(random *rand.Rand, depth int) map[string]any {
	section := make(map[string]any)
	for range random.IntN(5) {
		section[fmt.Sprint("key-", random.IntN(20))] = randomValue(random, depth+1)
	}
	return section
}

func randomValue(random *rand.Rand, depth int) any {
	switch kind := random.IntN(8 - depth); kind {
	case 0:
		return []string{"", "010", "true", "1.10", "ü: \"x\"\n", "2031-01-01", "<<"}[random.IntN(7)]
	case 1:
		return []any{true, false, 0.25}[random.IntN(3)]
	case 2:
		return random.Int64() - random.Int64()
	case 3:
		return []any{randomValue(random, depth+1), randomValue(random, depth+1)}
	case 4:
		return []any{randomSection(random, depth), randomSection(random, depth)}
	default:
		return randomSection(random, depth)
	}
}

func TestParse_EachFormatExpressesEachValue(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		want := randomSection(random, 0)
		for _, f := range formats {
			text, err := f.marshal(want)
			require.NoError(t, err)
			file, err := configfile.Parse(f.name, text)
			require.NoError(t, err, "%s", text)
			require.Equal(t, asJSON(t, want), asJSON(t, file.Values()), "%s", text)
		}
	}
}

func TestParse_AliasesMergesAndPaths(t *testing.T) {
	for _, c := range [][3]string{
		{
			"a.yml", "a: &x {b: 1, c: 2}\nd: {<<: [*x, {c: 3, e: 4}], b: 5}",
			`{"a":{"b":1,"c":2},"d":{"b":5,"c":2,"e":4}}`,
		},
		{"a.yml", "---\na.b: 0x10\n<<: {a: {c: ~}}\n---\n", `{"a":{"b":16,"c":null}}`},
		{"a.yml", "# nothing\n", `{}`},
		{"a.toml", "[a.b]\nc = 1_000\n[a]\nd = 2031-01-01", `{"a":{"b":{"c":1000},"d":"2031-01-01"}}`},
		{"a.toml", "[[a]]\n[a.b]\nc = 1\n[[a]]\n[[a.b]]", `{"a":[{"b":{"c":1}},{"b":[{}]}]}`},
		{"a", `{"A.b": 1, "A": {"C": 2}}`, `{"a":{"b":1,"c":2}}`},
	} {
		file, err := configfile.Parse(c[0], []byte(c[1]))
		require.NoError(t, err, c[1])
		require.JSONEq(t, c[2], asJSON(t, file.Values()))
	}
}

func TestParse_NamesTheLines(t *testing.T) {
	for _, c := range [][3]string{
		{"a.json", "{\"a\": {\n\"b\": 1,\n\"b\": 1}}", `line 3: "a.b" is repeated from line 2`},
		{"a.json", "{\"a\": {},\n\"A\": {}}", `line 2: "a" is repeated from line 1`},
		{"a.json", "{\"a.b\": 1,\n\"a\": null}", `line 2: "a" is repeated from line 1`},
		{"a.json", "{\"a\": [{\"b\": 1,\n\"b.c\": 2}]}", `line 2: "a.b" is repeated from line 1`},
		{"a.json", "{\n\"a\": 1\n\"b\": 2}", "line 3: invalid character"},
		{"a.json", "{}\n{}", "line 2: invalid character"},
		{"a.yaml", "a: {b: 1}\nc: 1\na: {d: 1}", `line 3: "a" is repeated from line 1`},
		{"a.yaml", "a: 1\n---\nb: 2", "line 3: a second document"},
		{"a.yaml", "a: 1\nb: 2031-01-01 12:00:00", "line 2: 2031-01-01 12:00:00 is ambiguous"},
		{"a.yaml", "a:\n\tb: 1", "line 2: YAML must be indented with spaces"},
		{"a.yaml", "a:\r\n  b: 1\r\n  \tc: 1", "line 3: YAML must be indented with spaces"},
		{"a.yaml", "{\n\t\"a\": \"\\q\"\n}", "line 2: found unknown escape"}, // between braces, tabs are allowed
		{"a.yaml", "secret", "line 1: expected settings"},
		{"a.toml", "[a]\nb = 1\n[a]", `line 3: "a" is repeated from line 1`},
		{"a.toml", "[a]\n[A.b]", `line 2: "a" is repeated from line 1`},
		{"a.toml", "a =\u00a01", "line 1: invalid character U+00A0"},
		{"a.toml", "a = 1\nb = x\n", "line 2: "},
	} {
		_, err := configfile.Parse(c[0], []byte(c[1]))
		require.ErrorContains(t, err, c[2], c[1])
	}
}

func TestParse_Limits(t *testing.T) {
	nested := func(levels int) string { return strings.Repeat(`{"a":`, levels) + "1" + strings.Repeat("}", levels) }
	_, err := configfile.Parse("a.json", []byte(nested(configfile.MaxDepth)))
	require.NoError(t, err)
	aliases := "a0: &a0 [1, 1]\n"
	for i := range 25 {
		aliases += fmt.Sprintf("a%d: &a%[1]d [*a%d, *a%[2]d]\n", i+1, i)
	}
	for _, c := range [][2]string{
		{"a.json", nested(configfile.MaxDepth + 1)},
		{"a.json", `{"a":[` + strings.Repeat(`"",`, configfile.MaxValues) + "0]}"},
		{"a.json", `{"a":0.` + strings.Repeat("1", 300) + "}"},
		{"a.yaml", nested(1000)},
		{"a.yaml", aliases},
		{"a.yaml", "a: &a [*a]"},
		{"a.yaml", "a: &a {<<: *a}"},
		{"a.yaml", "a: &a " + strings.Repeat("x", 1<<16) + "\nb: [" + strings.Repeat("*a,", 100) + "]"},
		{"a.toml", strings.Repeat("a.", 1000) + "a = 1"},
	} {
		_, err := configfile.Parse(c[0], []byte(c[1]))
		require.ErrorIs(t, err, configfile.ErrLimit, "%.40s", c[1])
	}
}

type settings struct {
	Text    string
	Texts   []string
	Count   uint64
	Timeout time.Duration
	Hash    [4]byte
	Amounts map[string]int
}

func decode(t *testing.T, text string) (s settings, _ error) {
	t.Helper()
	file, err := configfile.Parse("a.yaml", []byte(text))
	require.NoError(t, err)
	decoder, err := mapstructure.NewDecoder(&mapstructure.DecoderConfig{
		Result: &s, WeaklyTypedInput: true, ErrorUnused: true, DecodeHook: configfile.Convert,
	})
	require.NoError(t, err)
	err = file.WithLines(decoder.Decode(file.Values()))
	return s, err
}

func TestConvert_ShowsBothReadings(t *testing.T) {
	for text, want := range map[string]string{
		"count: 010":                "write 10 for the decimal reading, or 8",
		`count: "010"`:              "write 10 for the decimal reading, or 8",
		`count: ""`:                 "write 0, or remove the key",
		"count: .inf":               "not a finite number",
		"text: 1.10":                `write "1.10", or "1.1"`,
		"texts: 0x10":               `write "0x10", or "16"`,
		"text: true":                "put text in quotes, or write 1",
		"hash: 12345678":            "put the value in quotes",
		"timeout: 3600000":          `"3600000s" for seconds, or "3600000ns"`,
		"amounts: [{a: 1}, {b: 2}]": "only the last item",
		"text: [secret]":            "expected type 'string'",
		"other: 1":                  "invalid keys: other",
	} {
		_, err := decode(t, "\n"+text)
		require.ErrorContains(t, err, want)
		require.ErrorContains(t, err, "line 2: ")
		require.NotContains(t, err.Error(), "secret")
	}
}

func TestConvert_Durations(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	for range 300 {
		want := time.Duration(random.Int64N(1<<random.IntN(35))) * time.Millisecond
		got, err := decode(t, fmt.Sprintf("timeout: %d", want))
		require.NoError(t, err)
		require.Equal(t, want, got.Timeout)

		_, err = decode(t, fmt.Sprintf("timeout: %d", 1+random.IntN(7*24*3600)))
		require.ErrorContains(t, err, literal.ErrAmbiguous.Error())
	}
}

// requireSame compares a value of Parse with that of a library. It skips the keys that Parse normalizes.
func requireSame(t *testing.T, want, got any) {
	switch want := want.(type) {
	case map[string]any:
		for key, value := range want {
			if section, _ := got.(map[string]any); key == strings.ToLower(key) && hasNoPaths(want) {
				requireSame(t, value, section[key])
			}
		}
	case []any:
		require.Len(t, got, len(want))
		for i := range want {
			requireSame(t, want[i], got.([]any)[i])
		}
	case nil, bool, string, int, int64, uint64, float64:
		require.Equal(t, fmt.Sprint(want), fmt.Sprint(got))
	}
}

func hasNoPaths(section map[string]any) bool {
	for key := range section {
		if strings.Contains(key, ".") {
			return false
		}
	}
	return true
}

// What both Parse and the format's library accept has the same values.
func FuzzParse(f *testing.F) {
	f.Add(uint8(0), `{"a": {"b": [1, 2.5e3, null, {"c": "d"}]}, "e": true}`)
	f.Add(uint8(1), "a: &x {b: 0x10, c: [1.5, ~, !!binary YQ==]}\nd: {<<: [*x, {e: 1}], b: 5}\n")
	f.Add(uint8(2), "a = {b = [1_0, 2.5, 'x']}\n[[c]]\n[c.d]\ne = true\n[[c]]\nf = 2031-01-01\n")
	f.Fuzz(func(t *testing.T, which uint8, text string) {
		f := formats[int(which)%len(formats)]
		file, err := configfile.Parse(f.name, []byte(text))
		var want map[string]any
		if err == nil && f.unmarshal([]byte(text), &want) == nil {
			requireSame(t, want, file.Values())
		}
	})
}
