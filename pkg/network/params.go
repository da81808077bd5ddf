package network

import (
	"time"

	"github.com/smeshery/smeshery/pkg/layerclock"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Params describes a network. Values are set once and never change while a
// process runs; treat slices and maps as read-only.
type Params struct {
	Name string
	// HRP is the prefix of addresses in text form.
	HRP     string
	Genesis Genesis

	LayerDuration  time.Duration
	LayersPerEpoch uint32
	// LayerAverageSize is the target number of ballots in a layer.
	LayerAverageSize uint32
	// TickSize is the number of PoET leaves in a tick.
	TickSize uint64
	// ATXVersions lists the epochs at which the ATX version changes, ascending.
	ATXVersions []ATXVersion

	TxsPerProposal               int
	BlockGasLimit                uint64
	OptimisticFilteringThreshold int
	ATXGradeDelay                time.Duration
	MinerGoodATXsPercent         int
	RegossipATXInterval          time.Duration

	Post        PostParams
	Poet        PoetParams
	Tortoise    TortoiseParams
	Hare3       HareParams
	Hare4       HareParams
	Certificate CertificateParams
	Beacon      BeaconParams
	ActiveSet   ActiveSetParams
	// EligibilityConfidence is the number of layers at the start of an epoch in which hare still
	// uses the active set of the epoch before.
	EligibilityConfidence uint32

	// RuleVersions has the switches to other rules than those of go-spacemesh (spec 10 §1).
	RuleVersions RuleSchedule

	// Restored is the layer at which this node resumed from a checkpoint; 0 if it has
	// the whole history.
	Restored wire.LayerID
}

// ATXVersion is the version of ATXs published from Epoch on.
type ATXVersion struct {
	Epoch   wire.EpochID
	Version uint8
}

// PostParams are the parameters of spec 02.
type PostParams struct {
	K1, K2, K3               uint32
	LabelsPerUnit            uint64
	MinNumUnits, MaxNumUnits uint32
	PowDifficulty            [32]byte
	// ScryptN is the only scrypt parameter in which networks differ; r = p = 1.
	ScryptN uint32
	// ValidDelay is how long checking a subset of a peer's PoST indices is enough; then
	// all are verified.
	ValidDelay time.Duration
}

// PoetParams are the round times of spec 03.
type PoetParams struct {
	PhaseShift, CycleGap, GracePeriod time.Duration
	// PositioningATXSelectionTimeout and RequestTimeout limit how long an identity waits.
	PositioningATXSelectionTimeout, RequestTimeout time.Duration
}

// TortoiseParams are the parameters of spec 06.
type TortoiseParams struct {
	Hdist, Zdist uint32
	WindowSize   uint32
	// HistoricalWindows override WindowSize for older layers.
	HistoricalWindows []WindowInterval
	// MinimalActiveSetWeight is ascending by epoch; the last entry at or before an
	// epoch applies.
	MinimalActiveSetWeight []EpochWeight
	MaxExceptions          uint32
	// BadBeaconDelayLayers is the number of layers after which ballots with another beacon are
	// counted.
	BadBeaconDelayLayers uint32
}

// WindowInterval is a tortoise window for layers Start … End, both included.
type WindowInterval struct {
	Start, End wire.LayerID
	Window     uint32
}

// EpochWeight is a weight that applies from Epoch on.
type EpochWeight struct {
	Epoch  wire.EpochID
	Weight uint64
}

// HareParams are the parameters of one hare version (spec 05).
type HareParams struct {
	Enable                    bool
	EnableLayer, DisableLayer wire.LayerID
	Committee                 uint16
	Upgrade                   *CommitteeUpgrade
	Leaders                   uint16
	IterationsLimit           uint8
	PreroundDelay             time.Duration
	RoundDuration             time.Duration
	ProtocolName              string
}

// CommitteeUpgrade changes the committee's size from a layer on.
type CommitteeUpgrade struct {
	Layer wire.LayerID
	Size  uint16
}

// CommitteeFor returns the committee size in a layer (spec 05).
func (h *HareParams) CommitteeFor(layer wire.LayerID) uint16 {
	if h.Upgrade != nil && layer >= h.Upgrade.Layer {
		return h.Upgrade.Size
	}
	return h.Committee
}

// CertificateParams are the parameters of block certification (spec 06).
type CertificateParams struct {
	// CommitteeSize is 0 if hare's committee size applies.
	CommitteeSize uint16
}

// BeaconParams are the parameters of the beacon (spec 05).
type BeaconParams struct {
	Kappa                    uint64
	Q, Theta                 Fraction
	RoundsNumber             uint32
	VotesLimit               uint32
	SyncWeightUnits          uint32
	GracePeriod              time.Duration
	ProposalDuration         time.Duration
	FirstVotingRoundDuration time.Duration
	VotingRoundDuration      time.Duration
	WeakCoinRoundDuration    time.Duration
}

// Duration returns how long the protocol runs, from the start of an epoch (spec 05 §12).
func (b *BeaconParams) Duration() time.Duration {
	if b.RoundsNumber == 0 {
		return 0
	}
	later := min(b.RoundsNumber, 1<<20) - 1
	return b.ProposalDuration + b.FirstVotingRoundDuration +
		time.Duration(later)*(b.VotingRoundDuration+b.WeakCoinRoundDuration)
}

// Fraction is an exact ratio.
type Fraction struct{ Num, Denom uint64 }

// ActiveSetParams describe when a node builds the active set of the next epoch.
type ActiveSetParams struct {
	Window, RetryInterval time.Duration
	Tries                 int
}

// ATXVersionAt returns the version of ATXs published in an epoch (spec 01 §5.6).
func (p *Params) ATXVersionAt(epoch wire.EpochID) uint8 { return VersionAt(p.ATXVersions, epoch) }

// VersionAt returns the version of an ascending list that applies in an epoch.
func VersionAt(list []ATXVersion, epoch wire.EpochID) uint8 {
	version := uint8(1)
	for _, v := range list {
		if v.Epoch <= epoch {
			version = v.Version
		}
	}
	return version
}

// HasBeaconProtocol reports whether the beacon protocol is meant to compute the beacon of an epoch. Under the strict
// rules, the bootstrap servers have the beacons (spec 10 §9).
func (p *Params) HasBeaconProtocol(epoch wire.EpochID) bool {
	return p.Beacon.RoundsNumber > 0 && p.RuleVersions.At(epoch) == OriginalRules
}

// Clock converts between layers and times (spec 01 §23).
func (p *Params) Clock() layerclock.Clock {
	return layerclock.Clock{Genesis: p.Genesis.Time, LayerDuration: p.LayerDuration}
}

// FirstEffectiveGenesis returns the last layer of epoch 1 (spec 01 §23).
func (p *Params) FirstEffectiveGenesis() wire.LayerID {
	return wire.LayerID(2*p.LayersPerEpoch - 1)
}

// EffectiveGenesis returns the last layer without ballots: FirstEffectiveGenesis, or
// the layer before Restored (spec 07 §11.6).
func (p *Params) EffectiveGenesis() wire.LayerID {
	if p.Restored > 0 {
		return p.Restored - 1
	}
	return p.FirstEffectiveGenesis()
}

// Epoch returns the epoch of a layer.
func (p *Params) Epoch(layer wire.LayerID) wire.EpochID { return layer.Epoch(p.LayersPerEpoch) }

// FirstLayer returns the first layer of an epoch.
func (p *Params) FirstLayer(epoch wire.EpochID) wire.LayerID {
	return epoch.FirstLayer(p.LayersPerEpoch)
}

// MinimalActiveSetWeight returns the minimum weight of an epoch's active set (spec 06).
func (p *Params) MinimalActiveSetWeight(epoch wire.EpochID) uint64 {
	return MinWeight(p.Tortoise.MinimalActiveSetWeight, epoch)
}

// MinWeight returns the weight that applies in an epoch; of entries with equal epochs,
// the last (spec 06 §4.1). The list is ascending.
func MinWeight(list []EpochWeight, epoch wire.EpochID) (weight uint64) {
	for _, w := range list {
		if w.Epoch <= epoch {
			weight = w.Weight
		}
	}
	return weight
}
