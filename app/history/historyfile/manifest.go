package historyfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/rowfile"
	"github.com/smeshery/smeshery/internal/platform/configfile"
	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/network"
)

// manifestFile describes a recording.
const manifestFile = "manifest.json"

// Manifest describes a network and the files of a recording. The file of --config may be a
// manifest without files.
type Manifest struct {
	// Network, Software, Nodes, Poets, ATXVersions and Hare are only for information.
	Network     string          `json:"network"`
	Software    string          `json:"software"`
	Nodes       int             `json:"nodes"`
	Poets       int             `json:"poets"`
	ATXVersions json.RawMessage `json:"atx_versions"`
	Hare        string          `json:"hare"`

	// Preset is the network to which Overrides are applied.
	Preset string `json:"preset"`
	// Overrides are sections of a go-spacemesh configuration.
	Overrides map[string]json.RawMessage `json:"overrides"`

	GenesisTime      *time.Time        `json:"genesis_time"`
	GenesisExtraData string            `json:"genesis_extra_data"`
	GenesisAccounts  map[string]uint64 `json:"genesis_accounts"`

	// Files has the number of rows of each file of a recording.
	Files map[string]int `json:"files"`
}

// IsManifest reports whether a JSON file is a manifest, not the configuration of a go-spacemesh
// node.
func IsManifest(raw []byte) bool {
	var top map[string]json.RawMessage
	if json.Unmarshal(raw, &top) != nil {
		return false
	}
	for _, key := range []string{
		"network", "overrides", "genesis_time", "genesis_extra_data", "genesis_accounts", "files",
	} {
		if _, ok := top[key]; ok {
			return true
		}
	}
	return false
}

// ReadManifest reads a manifest. Unknown keys are an error.
func ReadManifest(path string) (*Manifest, error) {
	raw, err := textfile.Read(path, textfile.Large)
	if err != nil {
		return nil, &history.Error{Path: path, Err: rowfile.WithoutPath(err)}
	}
	if _, err := configfile.Parse("", raw); errors.Is(err, configfile.ErrRepeated) {
		return nil, &history.Error{Path: path, Err: err}
	}
	dec := json.NewDecoder(bytes.NewReader(raw))
	dec.DisallowUnknownFields()
	m := new(Manifest)
	if err := dec.Decode(m); err != nil {
		return nil, &history.Error{Path: path, Line: textfile.LineAt(raw, dec.InputOffset()), Err: jsonError(err)}
	}
	if _, err := dec.Token(); !errors.Is(err, io.EOF) {
		return nil, &history.Error{Path: path, Line: textfile.LineAt(raw, dec.InputOffset()),
			Err: errors.New("unexpected data after the JSON object")}
	}
	return m, nil
}

func jsonError(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return errors.New("the file is truncated")
	}
	return errors.New(strings.TrimPrefix(err.Error(), "json: "))
}

// Params returns the network's parameters: the parameters of the preset, with overrides and genesis.
func (m *Manifest) Params() (network.Params, error) {
	if m.Preset == "" {
		return network.Params{}, errors.New("preset is missing")
	}
	if _, err := network.Preset(m.Preset); err != nil {
		return network.Params{}, err
	}
	p, err := m.overridden()
	if err != nil {
		return p, fmt.Errorf("overrides: %w", err)
	}
	if m.GenesisTime != nil {
		p.Genesis.Time = m.GenesisTime.UTC()
	}
	if m.GenesisExtraData != "" {
		p.Genesis.ExtraData = m.GenesisExtraData
	}
	if m.GenesisAccounts != nil {
		p.Genesis.Accounts = config.Accounts(m.GenesisAccounts).Sorted()
	}
	return p, validate(&p)
}

// overridden reads the overrides as a node reads its configuration file.
func (m *Manifest) overridden() (network.Params, error) {
	file, err := json.Marshal(m.Overrides)
	if err != nil {
		return network.Params{}, err
	}
	cfg, _, err := config.Resolve(config.Input{Preset: m.Preset, File: file})
	if err != nil {
		return network.Params{}, err
	}
	if err := cfg.Inexact(); err != nil {
		return network.Params{}, err
	}
	return cfg.Params()
}

// validate returns an error for parameters with which no node starts.
func validate(p *network.Params) error {
	var problems []error
	if p.Genesis.Time.IsZero() {
		problems = append(problems, errors.New("genesis_time is missing"))
	}
	if p.LayersPerEpoch == 0 || p.LayerDuration <= 0 {
		problems = append(problems, errors.New("main.layers-per-epoch and main.layer-duration must be more than zero"))
	}
	if p.TickSize == 0 {
		problems = append(problems, errors.New("main.tick-size must be more than zero"))
	}
	seats := eligibility.Params{LayersPerEpoch: p.LayersPerEpoch, Confidence: p.EligibilityConfidence}
	if p.LayersPerEpoch > 0 && seats.Validate() != nil {
		problems = append(problems,
			errors.New("hare-eligibility.eligibility-confidence-param must be smaller than main.layers-per-epoch"))
	}
	if err := p.Genesis.Validate(); err != nil {
		problems = append(problems, err)
	}
	for _, a := range p.Genesis.Accounts {
		if _, err := address.Parse(p.HRP, a.Address); err != nil {
			problems = append(problems, fmt.Errorf("genesis account %s: %w", a.Address, err))
		}
	}
	return errors.Join(problems...)
}
