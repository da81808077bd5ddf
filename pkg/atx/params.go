package atx

import (
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Params has the network parameters for ATXs (spec 04 §3).
type Params struct {
	Golden         wire.ATXID
	LayersPerEpoch uint32
	// TickSize is the number of PoET leaves in a tick, not 0.
	TickSize      uint64
	LabelsPerUnit uint64
	MinNumUnits   uint32
	MaxNumUnits   uint32
	Versions      Versions
	// K2 comes from network.PostParams.
	K2     uint32
	Strict strict.Rules
}

// ParamsOf returns the parameters of a network.
func ParamsOf(n *network.Params) Params {
	return Params{
		Golden:         n.Genesis.GoldenATX(),
		LayersPerEpoch: n.LayersPerEpoch,
		TickSize:       n.TickSize,
		LabelsPerUnit:  n.Post.LabelsPerUnit,
		MinNumUnits:    n.Post.MinNumUnits,
		MaxNumUnits:    n.Post.MaxNumUnits,
		Versions:       n.ATXVersions,
		K2:             n.Post.K2,
		Strict:         strict.Of(n),
	}
}

// Versions lists the first publish epoch of each ATX version, ascending by epoch.
// Before the first entry, it is version 1.
type Versions []network.ATXVersion

// Versions of the encoding.
const (
	Version1 uint8 = 1
	Version2 uint8 = 2
)

// ErrVersions means that a table of versions is invalid.
var ErrVersions = errors.New("atx version table")

// Validate returns ErrVersions unless versions are known and do not decrease, and epochs are
// ascending.
func (v Versions) Validate() error {
	last := network.ATXVersion{Version: Version1}
	for i, entry := range v {
		switch {
		case entry.Version != Version1 && entry.Version != Version2:
			return fmt.Errorf("%w: unknown version %d from epoch %d", ErrVersions, entry.Version, entry.Epoch)
		case i > 0 && entry.Epoch <= last.Epoch:
			return fmt.Errorf("%w: epoch %d follows %d", ErrVersions, entry.Epoch, last.Epoch)
		case entry.Version < last.Version:
			return fmt.Errorf("%w: version %d follows %d", ErrVersions, entry.Version, last.Version)
		}
		last = entry
	}
	return nil
}

// At returns the version of ATXs with a publish epoch (spec 01 §5.6).
func (v Versions) At(publish wire.EpochID) uint8 { return network.VersionAt(v, publish) }
