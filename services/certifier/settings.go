package certifier

import (
	"crypto/ed25519"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/mitchellh/mapstructure"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/configfile"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/pkg/post"
)

// Settings is the content of the configuration file (spec 02 §16).
type Settings struct {
	// Listen is the address of the server.
	Listen string `mapstructure:"listen"`
	// TrustedProxies are the networks of reverse proxies, which name their clients in X-Forwarded-For.
	TrustedProxies []string `mapstructure:"trusted_proxies"`
	// SigningKey is the seed of the certifier's key, in base64.
	SigningKey string `mapstructure:"signing_key"`
	// SigningKeyFile has that seed instead. It is read for each request, so that the key rotates without a restart.
	SigningKeyFile string `mapstructure:"signing_key_file"`
	Post           struct {
		K1            uint32 `mapstructure:"k1"`
		K2            uint32 `mapstructure:"k2"`
		PowDifficulty string `mapstructure:"pow_difficulty"`
	} `mapstructure:"post_cfg"`
	Init struct {
		MinNumUnits   uint32 `mapstructure:"min_num_units"`
		MaxNumUnits   uint32 `mapstructure:"max_num_units"`
		LabelsPerUnit uint64 `mapstructure:"labels_per_unit"`
		Scrypt        struct {
			N uint64 `mapstructure:"n"`
			R uint64 `mapstructure:"r"`
			P uint64 `mapstructure:"p"`
		} `mapstructure:"scrypt"`
	} `mapstructure:"init_cfg"`
	// RandomX is Light or Fast.
	RandomX string `mapstructure:"randomx_mode"`
	// Expiration is such as 2w; empty is never.
	Expiration string `mapstructure:"certificate_expiration"`
	// Metrics is an address; empty serves none.
	Metrics string `mapstructure:"metrics"`
	Limits  struct {
		Concurrent int   `mapstructure:"max_concurrent_requests"`
		Pending    *int  `mapstructure:"max_pending_requests"`
		Body       int64 `mapstructure:"max_body_size"`
	} `mapstructure:"limits"`
}

// Parse reads a configuration file, whose name tells its format, and the environment. Unknown
// settings are errors.
func Parse(name string, text []byte) (*Settings, error) {
	s := &Settings{RandomX: "Light"}
	s.Limits.Concurrent = runtime.GOMAXPROCS(0)
	s.Limits.Body = 1024
	if err := s.read(name, text); err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	return s, nil
}

func (s *Settings) read(name string, text []byte) error {
	file, err := configfile.Parse(name, text)
	if err != nil {
		return err
	}
	values := file.Values()
	for _, key := range []string{
		"listen", "signing_key", "signing_key_file", "randomx_mode", "certificate_expiration", "metrics",
	} {
		if value := os.Getenv("CERTIFIER_" + strings.ToUpper(key)); value != "" {
			values[key] = value
		}
	}
	decoder, err := mapstructure.NewDecoder(&mapstructure.DecoderConfig{
		Result: s, ErrorUnused: true, DecodeHook: mapstructure.DecodeHookFuncType(configfile.Convert),
	})
	if err != nil {
		return err
	}
	if err := decoder.Decode(values); err != nil {
		return file.WithLines(err)
	}
	return s.check()
}

func (s *Settings) check() error {
	switch {
	case s.Listen == "":
		return errors.New("listen is missing")
	case s.SigningKey == "" && s.SigningKeyFile == "":
		return errors.New(`signing_key_file is missing; create a key with "smeshery config generate certifier-key"`)
	case s.SigningKey != "" && s.SigningKeyFile != "":
		return errors.New("signing_key and signing_key_file are mutually exclusive")
	case s.RandomX != "Light" && s.RandomX != "Fast":
		return fmt.Errorf("randomx_mode: %q, expected Light or Fast", s.RandomX)
	case s.Limits.Pending == nil:
		return errors.New("limits.max_pending_requests is missing")
	case s.Limits.Concurrent < 1 || *s.Limits.Pending < 0 || s.Limits.Body < 1:
		return errors.New("limits must be positive")
	}
	return nil
}

// Config returns what New needs.
func (s *Settings) Config() (Config, error) {
	key, err := s.key()
	if err != nil {
		return Config{}, err
	}
	c := Config{Key: key, Limits: Limits{s.Limits.Concurrent, *s.Limits.Pending, s.Limits.Body}}
	if s.Expiration != "" {
		if c.Expiration, err = duration(s.Expiration); err != nil {
			return Config{}, fmt.Errorf("certificate_expiration: %w", err)
		}
	}
	return c, nil
}

func (s *Settings) key() (func() ed25519.PrivateKey, error) {
	if s.SigningKeyFile != "" {
		return diskwatch.LastValid(func() (ed25519.PrivateKey, error) { return keyfile.LoadSeed(s.SigningKeyFile) })
	}
	seed, err := base64.StdEncoding.DecodeString(s.SigningKey)
	if err != nil || len(seed) != ed25519.SeedSize {
		return nil, fmt.Errorf("signing_key: expected %d bytes in base64", ed25519.SeedSize)
	}
	key := ed25519.NewKeyFromSeed(seed)
	return func() ed25519.PrivateKey { return key }, nil
}

// Params returns the PoST parameters of the network whose proofs are verified.
func (s *Settings) Params() (post.Params, error) {
	difficulty, err := hex.DecodeString(s.Post.PowDifficulty)
	if err != nil || len(difficulty) != 32 {
		return post.Params{}, errors.New("post_cfg.pow_difficulty: expected 32 bytes in hex")
	}
	p := post.Params{
		MinNumUnits: s.Init.MinNumUnits, MaxNumUnits: s.Init.MaxNumUnits, LabelsPerUnit: s.Init.LabelsPerUnit,
		K1: s.Post.K1, K2: s.Post.K2, PowDifficulty: [32]byte(difficulty),
		Scrypt: post.Scrypt{N: s.Init.Scrypt.N, R: s.Init.Scrypt.R, P: s.Init.Scrypt.P},
	}
	missing := p.K1 == 0 || p.K2 == 0 || p.LabelsPerUnit == 0 || p.MaxNumUnits == 0
	if missing || !p.Scrypt.Valid() {
		return post.Params{}, errors.New("post_cfg and init_cfg: a value is missing or invalid")
	}
	return p, nil
}

// units are the units of durations that Go does not know; longer ones first.
var units = []struct {
	name   string
	length time.Duration
}{
	{"weeks", 7 * 24 * time.Hour}, {"week", 7 * 24 * time.Hour}, {"days", 24 * time.Hour}, {"day", 24 * time.Hour},
	{"w", 7 * 24 * time.Hour}, {"d", 24 * time.Hour},
}

// duration parses such as "2w" or "1d 12h".
func duration(text string) (sum time.Duration, err error) {
	for part := range strings.FieldsSeq(text) {
		d, err := durationPart(part)
		if err != nil {
			return 0, err
		}
		sum += d
	}
	if sum <= 0 {
		return 0, fmt.Errorf("%q is not a duration", text)
	}
	return sum, nil
}

func durationPart(text string) (time.Duration, error) {
	for _, u := range units {
		if number, ok := strings.CutSuffix(text, u.name); ok {
			n, err := strconv.ParseUint(number, 10, 16)
			return time.Duration(n) * u.length, err
		}
	}
	return time.ParseDuration(text)
}
