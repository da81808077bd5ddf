package p2p

import (
	"errors"

	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
)

// Config has the settings of spec 08 §15.1 and §15.2.
type Config settings.Host

func (c *Config) validate() error {
	switch {
	case c.Dir == "":
		return errors.New("p2p: Dir is needed")
	case !c.TCP && !c.QUIC:
		return errors.New("p2p: enable TCP or QUIC")
	case c.LowPeers > c.HighPeers:
		return errors.New("p2p: LowPeers exceeds HighPeers")
	case c.AcceptQueue <= 0:
		return errors.New("p2p: AcceptQueue must be positive")
	case len(c.PingPeers) > 0 && c.PingInterval <= 0:
		return errors.New("p2p: PingInterval must be positive")
	}
	return nil
}

// prologue separates networks (spec 08 §2.2).
func (c *Config) prologue() string {
	return peer.Prologue(c.Network.Genesis.ID(), c.Network.EffectiveGenesis())
}

// rules returns what this node announces about the versions of the rules (spec 10 §1).
func (c *Config) rules() peer.Rules {
	return peer.Rules{Latest: network.LatestRules, Schedule: c.Network.RuleVersions}
}
