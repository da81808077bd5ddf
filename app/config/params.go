package config

import (
	"cmp"
	"fmt"
	"maps"
	"math/big"
	"regexp"
	"slices"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Params returns the parameters of the configured network.
func (s *Settings) Params() (p network.Params, err error) {
	if scrypt := s.Smeshing.Opts.Scrypt; scrypt.R != 1 || scrypt.P != 1 {
		text := fmt.Sprintf("r is %d and p is %d, but only 1 is supported", scrypt.R, scrypt.P)
		return p, Problems{{"smeshing.smeshing-opts.smeshing-opts-scrypt", text}}
	}
	p = s.protocol()
	p.Beacon, err = s.beaconParams()
	return p, err
}

// ValidNetworkName reports whether a text has 1 to 40 lower-case letters, digits and inner dashes, as the names of
// Kubernetes objects do.
func ValidNetworkName(text string) bool { return networkName.MatchString(text) }

var networkName = regexp.MustCompile(`^[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?$`)

// NetworkName returns the name to show for the network. A network that is only based on a preset must not look like
// the preset's, so its name is its genesis extra data.
func (c *Config) NetworkName() string {
	switch extra := c.Genesis.ExtraData; {
	case extra == c.preset.Genesis.ExtraData:
		return cmp.Or(c.Preset, network.MainnetName)
	case ValidNetworkName(extra):
		return extra
	}
	return "custom"
}

// protocol returns the parameters except the parameters of the beacon, which may be invalid.
func (s *Settings) protocol() network.Params {
	p := network.Params{
		Name: cmp.Or(s.Preset, "mainnet"),
		HRP:  s.Main.NetworkHRP, Genesis: s.genesis(),
		LayerDuration: s.Main.LayerDuration, LayersPerEpoch: s.Main.LayersPerEpoch,
		LayerAverageSize: s.Main.LayerAverageSize, TickSize: s.Main.TickSize,
		TxsPerProposal: s.Main.TxsPerProposal, BlockGasLimit: s.Main.BlockGasLimit,
		OptimisticFilteringThreshold: s.Main.OptimisticFilteringThreshold,
		ATXGradeDelay:                s.Main.ATXGradeDelay, MinerGoodATXsPercent: s.Main.MinerGoodATXsPercent,
		RegossipATXInterval: s.Main.RegossipATXInterval,
		Post:                s.postParams(), Poet: s.poetParams(), Tortoise: s.tortoiseParams(),
		Hare3: s.Hare3.params(), Hare4: s.Hare4.params(),
		Certificate: network.CertificateParams{CommitteeSize: uint16(s.Certificate.CommitteeSize)},
		ActiveSet: network.ActiveSetParams{
			Window: s.ActiveSetPreparation.Window, RetryInterval: s.ActiveSetPreparation.RetryInterval,
			Tries: s.ActiveSetPreparation.Tries,
		},
		EligibilityConfidence: s.HareEligibility.ConfidenceParam,
		RuleVersions:          s.Smeshery.RuleVersions.Schedule(),
	}
	versions := s.Main.ATXVersions
	for _, epoch := range slices.Sorted(maps.Keys(versions)) {
		p.ATXVersions = append(p.ATXVersions, network.ATXVersion{Epoch: wire.EpochID(epoch), Version: versions[epoch]})
	}
	p.Genesis.Accounts = s.Genesis.Accounts.Sorted()
	return p
}

// Sorted returns the accounts in the order of their addresses.
func (a Accounts) Sorted() (out []network.GenesisAccount) {
	for _, address := range slices.Sorted(maps.Keys(a)) {
		out = append(out, network.GenesisAccount{Address: address, Balance: a[address]})
	}
	return out
}

func (s *Settings) postParams() network.PostParams {
	return network.PostParams{
		K1: uint32(s.Post.K1), K2: uint32(s.Post.K2), K3: uint32(s.Post.K3),
		LabelsPerUnit: s.Post.LabelsPerUnit,
		MinNumUnits:   s.Post.MinNumUnits, MaxNumUnits: s.Post.MaxNumUnits,
		PowDifficulty: s.Post.PowDifficulty,
		ScryptN:       uint32(s.Smeshing.Opts.Scrypt.N), ValidDelay: s.Main.PostValidDelay,
	}
}

func (s *Settings) poetParams() network.PoetParams {
	return network.PoetParams{
		PhaseShift: s.Poet.PhaseShift, CycleGap: s.Poet.CycleGap, GracePeriod: s.Poet.GracePeriod,
		PositioningATXSelectionTimeout: s.Poet.PositioningATXSelectionTimeout, RequestTimeout: s.Poet.RequestTimeout,
	}
}

func (s *Settings) tortoiseParams() network.TortoiseParams {
	p := network.TortoiseParams{
		Hdist: s.Tortoise.Hdist, Zdist: s.Tortoise.Zdist,
		WindowSize:           s.Tortoise.WindowSize,
		MaxExceptions:        uint32(s.Tortoise.MaxExceptions),
		BadBeaconDelayLayers: s.Tortoise.DelayLayers,
	}
	for _, w := range s.Tortoise.HistoricalWindows {
		p.HistoricalWindows = append(p.HistoricalWindows, network.WindowInterval{
			Start: wire.LayerID(w.Start), End: wire.LayerID(w.End), Window: w.Window,
		})
	}
	for _, w := range s.Tortoise.MinimalActiveSetWeight {
		p.MinimalActiveSetWeight = append(p.MinimalActiveSetWeight, network.EpochWeight{
			Epoch: wire.EpochID(w.Epoch), Weight: w.Weight,
		})
	}
	return p
}

func (h *Hare) params() network.HareParams {
	p := network.HareParams{
		Enable: h.Enable, EnableLayer: wire.LayerID(h.EnableLayer), DisableLayer: wire.LayerID(h.DisableLayer),
		Committee: h.Committee, Leaders: h.Leaders, IterationsLimit: h.IterationsLimit,
		PreroundDelay: h.PreroundDelay, RoundDuration: h.RoundDuration, ProtocolName: h.ProtocolName,
	}
	if u := h.CommitteeUpgrade; u != nil {
		p.Upgrade = &network.CommitteeUpgrade{Layer: wire.LayerID(u.Layer), Size: u.Size}
	}
	return p
}

func (s *Settings) beaconParams() (network.BeaconParams, error) {
	q, err := fraction(s.Beacon.Q)
	if err != nil {
		return network.BeaconParams{}, fmt.Errorf("beacon.beacon-q: %w", err)
	}
	theta, err := fraction(s.Beacon.Theta)
	if err != nil {
		return network.BeaconParams{}, fmt.Errorf("beacon.beacon-theta: %w", err)
	}
	return network.BeaconParams{
		Kappa: uint64(s.Beacon.Kappa), Q: q, Theta: theta,
		RoundsNumber: s.Beacon.RoundsNumber, VotesLimit: s.Beacon.VotesLimit,
		SyncWeightUnits: uint32(s.Beacon.SyncWeightUnits),
		GracePeriod:     s.Beacon.GracePeriodDuration, ProposalDuration: s.Beacon.ProposalDuration,
		FirstVotingRoundDuration: s.Beacon.FirstVotingRoundDuration,
		VotingRoundDuration:      s.Beacon.VotingRoundDuration,
		WeakCoinRoundDuration:    s.Beacon.WeakCoinRoundDuration,
	}, nil
}

func fraction(r Ratio) (network.Fraction, error) {
	outOfRange := r.Rat == nil || r.Sign() <= 0 || r.Cmp(big.NewRat(1, 1)) > 0
	if outOfRange || !r.Denom().IsUint64() {
		return network.Fraction{}, fmt.Errorf("%s, expected more than 0 and at most 1", r)
	}
	return network.Fraction{Num: r.Num().Uint64(), Denom: r.Denom().Uint64()}, nil
}
