package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/pkg/network"
)

// The time from now to the genesis of a new network: default and maximum.
const (
	genesisDelay    = 10 * time.Second
	maxGenesisDelay = 24 * time.Hour
)

// maxGenesisAge is how long ago a new network may have begun. Scripts for go-spacemesh give the time at which they run.
const maxGenesisAge = 10 * time.Minute

// maxSkippedLayers is half of the layers that the database can number. By default they are 204 years.
const maxSkippedLayers = 1 << 30

// network loads the settings of the directory's network, or creates a network.
func (p *preparation) network() error {
	if resumed, err := Resume(p.Config, p.now); !errors.Is(err, fs.ErrNotExist) {
		p.Config = resumed
		return err
	}
	p.New = true
	if !p.Config.Main.Standalone {
		return p.checkNetworkWithPeers()
	}
	if _, err := os.Stat(p.In(genesisFile)); err == nil {
		return fmt.Errorf("--data-dir %s: it has a %s but no %s, so it belongs to another node or to a replay; "+
			"use another directory",
			p.Path, genesisFile, NetworkFile)
	}
	genesis := p.now.Add(genesisDelay).Truncate(time.Second).UTC()
	switch restores := p.Config.Recovery.URI != ""; {
	case p.Config.IsSet("genesis.genesis-time"):
		return p.checkGenesisTime(genesis, restores)
	case restores:
		return config.Problems{{Path: "genesis.genesis-time",
			Text: fmt.Sprintf("missing: a checkpoint does not include the genesis time; set the network parameters, "+
				"or copy the %s from one of the network's nodes to %s", NetworkFile, p.Path)}}
	}
	p.Config.Genesis.Time = genesis
	return nil
}

// checkNetworkWithPeers checks the parameters of a network that has other nodes.
func (p *preparation) checkNetworkWithPeers() error {
	if p.Config.Genesis.Time.IsZero() {
		return config.Problems{
			{Path: "genesis.genesis-time", Text: "missing: it identifies the network, so it must be the same on all " +
				"nodes"},
		}
	}
	return nil
}

// checkGenesisTime validates the configured genesis time of a new directory. It must not be
// long past unless the network is restored from a checkpoint, or can skip the missed layers.
func (p *preparation) checkGenesisTime(example time.Time, restores bool) error {
	// With other extra data, an old genesis may belong to a network with peers, in which our signatures would be valid.
	hasStandaloneGenesis := p.Config.Genesis.ExtraData == network.Standalone().Genesis.ExtraData
	hasLayersLeft := p.now.Sub(p.Config.Genesis.Time)/maxSkippedLayers < p.Config.Main.LayerDuration
	skipsMissedLayers := hasStandaloneGenesis && hasLayersLeft && p.Config.Smeshery.Database == ""
	mayBeOld := restores || skipsMissedLayers
	var text string
	switch t := p.Config.Genesis.Time; {
	case mayBeOld && t.Before(p.now):
		return nil
	case t.Before(p.now.Add(-maxGenesisAge)):
		text = fmt.Sprintf("%s is in the past; for a new network it must be now or later, such as %s; "+
			"to join an existing network from a checkpoint, use --recovery-uri", t.Format(time.RFC3339),
			example.Format(time.RFC3339))
	case t.After(p.now.Add(maxGenesisDelay)):
		text = fmt.Sprintf("%s is more than %v away; omit it to start now",
			t.Format(time.RFC3339), maxGenesisDelay)
	default:
		return nil
	}
	return config.Problems{{Path: "genesis.genesis-time", Text: text}}
}
