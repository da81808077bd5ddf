package config

import (
	"cmp"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"github.com/mitchellh/mapstructure"

	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/configfile"
	"github.com/smeshery/smeshery/internal/platform/literal"
)

// Layer is the number of a layer. In files of go-spacemesh it is a string.
type Layer uint32

// MarshalText writes the number.
func (l Layer) MarshalText() ([]byte, error) { return strconv.AppendUint(nil, uint64(l), 10), nil }

// Upgrade changes the size of hare's committee from a layer on.
type Upgrade struct {
	Layer Layer
	Size  uint16
}

// Window is the tortoise's window size for past layers from Start to End.
type Window struct{ Start, End, Window uint32 }

// Weight is the minimal active set weight from an epoch on.
type Weight struct {
	Epoch  uint32
	Weight uint64
}

// PoetServer is a PoET that identities register with.
type PoetServer struct {
	Address string `json:"address"`
	// Pubkey is the PoET's public key; optional.
	Pubkey Base64 `json:"pubkey" mapstructure:"pubkey"`
}

// Poets is a list of PoETs; its flag is JSON.
type Poets []PoetServer

// UnmarshalText parses the flag.
func (p *Poets) UnmarshalText(text []byte) error {
	if err := decodeList(text, p); err != nil {
		return fmt.Errorf("parsing PoET servers: %w", err)
	}
	return nil
}

// Base64 is bytes that files encode as base64.
type Base64 []byte

// UnmarshalText implements encoding.TextUnmarshaler.
func (b *Base64) UnmarshalText(text []byte) (err error) {
	*b, err = base64.StdEncoding.DecodeString(string(text))
	return err
}

// Difficulty is the target of a proof of work: its hash must be below it.
type Difficulty [32]byte

// MarshalText encodes it as hex.
func (d Difficulty) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, d[:]), nil }

// UnmarshalText decodes hex.
func (d *Difficulty) UnmarshalText(text []byte) error {
	raw, err := hex.DecodeString(string(text))
	if err == nil && len(raw) != len(d) {
		err = fmt.Errorf("expected 32 bytes, got %d", len(raw))
	}
	copy(d[:], raw)
	return err
}

// Accounts are the balances of the genesis accounts, by address.
type Accounts map[string]uint64

// UnmarshalText adds the accounts of a flag: a=1,b=2.
func (a *Accounts) UnmarshalText(text []byte) error {
	out := maps.Clone(*a)
	if out == nil {
		out = make(Accounts)
	}
	seen := make(map[string]bool)
	for pair := range strings.SplitSeq(string(text), ",") {
		address, amount, ok := strings.Cut(strings.TrimSpace(pair), "=")
		if !ok {
			return fmt.Errorf("%s must be formatted as key=value", pair)
		}
		if seen[strings.ToLower(address)] {
			return fmt.Errorf("%s %w; give each address once, with the sum", address, configfile.ErrRepeated)
		}
		seen[strings.ToLower(address)] = true
		n, err := strconv.ParseUint(amount, 10, 64)
		if err != nil {
			return err
		}
		out[address] = n
	}
	*a = out
	return nil
}

// reader is a setting that parses its value in a file itself.
type reader interface{ read(raw any) error }

// Ratio is a number such as 1/3.
type Ratio struct{ *big.Rat }

// AppendText encodes it as a fraction, also a whole number: 3/1. A missing one is 0.
func (r Ratio) AppendText(text []byte) ([]byte, error) {
	if r.Rat == nil {
		return append(text, '0'), nil
	}
	return append(text, r.String()...), nil
}

// MarshalText is like AppendText. Encoders choose either, so both hide the methods of big.Rat.
func (r Ratio) MarshalText() ([]byte, error) { return r.AppendText(nil) }

var errRatio = errors.New("malformed string representing big.Rat was provided")

// UnmarshalText parses numbers such as 1/3 and 0.25. The length is limited because parsing
// large exponents is slow.
func (r *Ratio) UnmarshalText(text []byte) (err error) {
	numerator, denominator, isFraction := strings.Cut(string(text), "/")
	if err := cmp.Or(literal.CheckOctal(numerator), literal.CheckOctal(denominator)); isFraction && err != nil {
		return err
	}
	var ok bool
	if len(text) <= 64 {
		r.Rat, ok = new(big.Rat).SetString(string(text))
	}
	if !ok {
		return errRatio
	}
	return nil
}

func (r *Ratio) read(raw any) error {
	if f, ok := raw.(float64); ok {
		r.Rat = new(big.Rat).SetFloat64(f)
		return nil
	}
	return r.UnmarshalText(fmt.Append(nil, raw))
}

const providerPath = "smeshing.smeshing-opts.smeshing-opts-provider"

// Provider is the number of the device for initialization; nil if none is selected.
type Provider struct{ id *uint32 }

// ID returns the number; ok is false if none is selected.
func (p Provider) ID() (id uint32, ok bool) {
	if p.id == nil {
		return 0, false
	}
	return *p.id, true
}

// MarshalJSON encodes the number, or null.
func (p Provider) MarshalJSON() ([]byte, error) { return json.Marshal(p.id) }

// UnmarshalText parses the flag.
func (p *Provider) UnmarshalText(text []byte) error {
	id, err := strconv.ParseUint(string(text), 10, 32)
	if err != nil {
		return fmt.Errorf("failed to parse PoST Provider ID (%w)", err)
	}
	p.id = new(uint32(id))
	return nil
}

func (p *Provider) read(raw any) error {
	var n float64
	err := mapstructure.Decode(raw, &n) // YAML and TOML have integers
	isNoID := n != math.Trunc(n) || n < 0 || n > math.MaxUint32
	if err != nil || isNoID {
		return fmt.Errorf("invalid provider ID value: %v", raw)
	}
	p.id = new(uint32(n))
	return nil
}

// Deprecated is a setting that go-spacemesh no longer accepts.
type Deprecated struct{}

// UnmarshalText always returns an error.
func (*Deprecated) UnmarshalText([]byte) error { return errors.New("use of deprecated flag") }

func (*Deprecated) read(any) error { return errors.New("use of deprecated config field") }

// Versions are the versions of ATXs, by the epoch from which on each is published.
type Versions map[uint32]uint8

// byEpoch decodes numbers by epoch.
func byEpoch(raw any) (all map[uint32]int, _ error) {
	if _, err := decode(raw, &all); err != nil {
		return nil, err
	}
	if written, ok := raw.(map[string]any); ok && len(written) != len(all) {
		return nil, fmt.Errorf("an epoch %w in another spelling", configfile.ErrRepeated)
	}
	return all, nil
}

func (v *Versions) read(raw any) error {
	all, err := byEpoch(raw)
	if err != nil {
		return err
	}
	*v = make(Versions, len(all))
	last := 1
	for _, epoch := range slices.Sorted(maps.Keys(all)) {
		switch version := all[epoch]; {
		case version < 1 || version > 2:
			return fmt.Errorf("ATX version: %d not in range [V1:V2]", version)
		case version < last:
			return fmt.Errorf("cannot decrease ATX version from V%d to V%d", last, version)
		default:
			last = version
			(*v)[epoch] = uint8(version)
		}
	}
	return nil
}

// multiaddresses reads and validates settings.Addresses.
type multiaddresses settings.Addresses

func (a *multiaddresses) read(raw any) error {
	if text, ok := raw.(string); ok {
		raw = strings.Split(text, ",")
	}
	if _, err := decode(raw, (*[]string)(a)); err != nil {
		return err
	}
	return a.check()
}

// protocols are the known protocols of multiaddresses.
var protocols = []string{
	"ip4", "ip6", "ip6zone", "dns", "dns4", "dns6", "dnsaddr", "tcp", "udp", "quic", "quic-v1", "ws", "wss", "tls",
	"p2p", "ipfs",
	"p2p-circuit", "webtransport", "certhash", "unix", "http", "https", "sni", "noise", "webrtc-direct",
}

// check validates only the first component of each address.
func (a *multiaddresses) check() error {
	for _, text := range *a {
		rest, ok := strings.CutPrefix(text, "/")
		name, _, _ := strings.Cut(rest, "/")
		reason := "unknown protocol " + name
		if !ok {
			reason = "must begin with /"
		}
		if !ok || !slices.Contains(protocols, name) {
			return fmt.Errorf("address %s is not a valid multiaddr: failed to parse multiaddr %q: %s",
				text, text, reason)
		}
	}
	return nil
}
