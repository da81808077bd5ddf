package config

import (
	"cmp"
	"fmt"
	"maps"
	"math/big"
	"slices"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Params returns the parameters of the configured network.
func (c *Config) Params() (network.Params, error) {
	p := network.Params{
		Name: cmp.Or(c.Preset, "mainnet"),
		HRP:  c.Main.NetworkHRP, Genesis: c.genesis(),
		LayerDuration: c.Main.LayerDuration, LayersPerEpoch: c.Main.LayersPerEpoch,
		LayerAverageSize: c.Main.LayerAverageSize, TickSize: c.Main.TickSize,
		TxsPerProposal: c.Main.TxsPerProposal, BlockGasLimit: c.Main.BlockGasLimit,
		OptimisticFilteringThreshold: c.Main.OptimisticFilteringThreshold,
		ATXGradeDelay:                c.Main.ATXGradeDelay, MinerGoodATXsPercent: c.Main.MinerGoodATXsPercent,
		RegossipATXInterval: c.Main.RegossipATXInterval,
		Post:                c.postParams(), Poet: c.poetParams(), Tortoise: c.tortoiseParams(),
		Hare3: c.Hare3.params(), Hare4: c.Hare4.params(),
		Certificate: network.CertificateParams{CommitteeSize: uint16(c.Certificate.CommitteeSize)},
		ActiveSet: network.ActiveSetParams{
			Window: c.ActiveSetPreparation.Window, RetryInterval: c.ActiveSetPreparation.RetryInterval,
			Tries: c.ActiveSetPreparation.Tries,
		},
		EligibilityConfidence: c.HareEligibility.ConfidenceParam,
	}
	versions := c.Main.ATXVersions
	for _, epoch := range slices.Sorted(maps.Keys(versions)) {
		p.ATXVersions = append(p.ATXVersions, network.ATXVersion{Epoch: wire.EpochID(epoch), Version: versions[epoch]})
	}
	accounts := c.Genesis.Accounts
	for _, address := range slices.Sorted(maps.Keys(accounts)) {
		p.Genesis.Accounts = append(p.Genesis.Accounts, network.GenesisAccount{Address: address, Balance: accounts[address]})
	}
	var err error
	p.Beacon, err = c.beaconParams()
	return p, err
}

func (c *Config) postParams() network.PostParams {
	return network.PostParams{
		K1: uint32(c.Post.K1), K2: uint32(c.Post.K2), K3: uint32(c.Post.K3),
		LabelsPerUnit: c.Post.LabelsPerUnit,
		MinNumUnits:   c.Post.MinNumUnits, MaxNumUnits: c.Post.MaxNumUnits,
		PowDifficulty: c.Post.PowDifficulty,
		ScryptN:       uint32(c.Smeshing.Opts.Scrypt.N), ValidDelay: c.Main.PostValidDelay,
	}
}

func (c *Config) poetParams() network.PoetParams {
	return network.PoetParams{
		PhaseShift: c.Poet.PhaseShift, CycleGap: c.Poet.CycleGap, GracePeriod: c.Poet.GracePeriod,
		PositioningATXSelectionTimeout: c.Poet.PositioningATXSelectionTimeout, RequestTimeout: c.Poet.RequestTimeout,
	}
}

func (c *Config) tortoiseParams() network.TortoiseParams {
	p := network.TortoiseParams{
		Hdist: c.Tortoise.Hdist, Zdist: c.Tortoise.Zdist,
		WindowSize:           c.Tortoise.WindowSize,
		MaxExceptions:        uint32(c.Tortoise.MaxExceptions),
		BadBeaconDelayLayers: c.Tortoise.DelayLayers,
	}
	for _, w := range c.Tortoise.HistoricalWindows {
		p.HistoricalWindows = append(p.HistoricalWindows, network.WindowInterval{
			Start: wire.LayerID(w.Start), End: wire.LayerID(w.End), Window: w.Window,
		})
	}
	for _, w := range c.Tortoise.MinimalActiveSetWeight {
		p.MinimalActiveSetWeight = append(p.MinimalActiveSetWeight, network.EpochWeight{Epoch: wire.EpochID(w.Epoch), Weight: w.Weight})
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

func (c *Config) beaconParams() (network.BeaconParams, error) {
	q, err := fraction(c.Beacon.Q)
	if err != nil {
		return network.BeaconParams{}, fmt.Errorf("beacon.beacon-q: %w", err)
	}
	theta, err := fraction(c.Beacon.Theta)
	if err != nil {
		return network.BeaconParams{}, fmt.Errorf("beacon.beacon-theta: %w", err)
	}
	return network.BeaconParams{
		Kappa: uint64(c.Beacon.Kappa), Q: q, Theta: theta,
		RoundsNumber: c.Beacon.RoundsNumber, VotesLimit: c.Beacon.VotesLimit,
		SyncWeightUnits: uint32(c.Beacon.SyncWeightUnits),
		GracePeriod:     c.Beacon.GracePeriodDuration, ProposalDuration: c.Beacon.ProposalDuration,
		FirstVotingRoundDuration: c.Beacon.FirstVotingRoundDuration,
		VotingRoundDuration:      c.Beacon.VotingRoundDuration,
		WeakCoinRoundDuration:    c.Beacon.WeakCoinRoundDuration,
	}, nil
}

func fraction(r Ratio) (network.Fraction, error) {
	if r.Rat == nil || r.Sign() <= 0 || r.Cmp(big.NewRat(1, 1)) > 0 || !r.Denom().IsUint64() {
		return network.Fraction{}, fmt.Errorf("%s, expected more than 0 and at most 1", r)
	}
	return network.Fraction{Num: r.Num().Uint64(), Denom: r.Denom().Uint64()}, nil
}
