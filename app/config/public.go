package config

import (
	"slices"
	"strings"
	"time"
)

// sharedPrefixes select the local settings whose right value follows from the network.
var sharedPrefixes = []string{
	"bootstrap.bootstrap-", "main.regossip-atx-interval", "main.prune-activesets-from", "p2p.bootnodes",
	"p2p.disable-natport", "p2p.min-peers", "p2p.p2p-private-network", "poet.", "post.", "recovery.recovery-",
	"smeshing.smeshing-opts.smeshing-opts-numunits", "syncer.",
}

// MinSyncPeersPath is a setting of a network that only go-spacemesh reads.
const MinSyncPeersPath = "syncer.malfeasance-sync.min-sync-peers"

// public reports whether a setting may be in the file of a network. go-spacemesh refuses the section smeshery,
// which is right for a network with a rule that it cannot enforce.
func public(s Setting) bool {
	isNeverShared := s.Kind == Unused || s.Section() == "smeshery" || s.Path == standalonePath
	switch {
	case s.Path == MinSyncPeersPath, s.Path == ruleVersionsPath:
		return true
	case s.Path == mirrorsPath:
		return true
	case isNeverShared:
		return false
	case s.Kind == Local:
		return slices.ContainsFunc(sharedPrefixes, func(p string) bool { return strings.HasPrefix(s.Path, p) })
	}
	return true
}

// Public returns the file that all nodes of a network share. It states each rule
// of the protocol, so that the network does not depend on the presets of a release. It has nothing of a single node,
// such as a coinbase or a path: omitted lists such settings that were set.
func (c *Config) Public() (file []byte, omitted []string, err error) {
	file, err = c.file(func(l leaf) bool {
		switch s := setting(l.path); {
		case !public(s):
			if c.set[l.path] && hasEffect(l) {
				omitted = append(omitted, l.path)
			}
			return false
		case s.Kind == Local || s.Section() == "smeshing" || s.Section() == "smeshery":
			return c.differsFromDefault(l)
		}
		isEmptyPreset := l.path == "preset" && c.Preset == ""
		return l.String() != "null" && !isEmptyPreset
	})
	return file, omitted, err
}

// Duration returns the field of a setting that is a duration. It panics for other paths.
func (s *Settings) Duration(path string) *time.Duration {
	return s.leaf(path).value.Addr().Interface().(*time.Duration)
}
