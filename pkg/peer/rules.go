package peer

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	rulesPrefix = "smeshery-rules/"
	// MaxRulesText is above the length of the longest valid announcement.
	MaxRulesText = 512
)

// Rules is what a node announces about the versions of the rules (spec 10 §1). It is only a claim. The zero value
// stands for a node that announces nothing.
type Rules struct {
	// Latest is the newest version that the node's release knows.
	Latest   network.RuleVersion
	Schedule network.RuleSchedule
}

// String returns the protocol version for identify, such as "smeshery-rules/1 5:1 40:2". Without a schedule it is the
// value of go-spacemesh, so that nothing changes in the networks of that program.
func (r Rules) String() string {
	if len(r.Schedule) == 0 {
		return ProtocolVersion
	}
	fields := []string{fmt.Sprintf("%s%d", rulesPrefix, r.Latest)}
	for _, next := range r.Schedule {
		fields = append(fields, fmt.Sprintf("%d:%d", next.Epoch, next.Version))
	}
	return strings.Join(fields, " ")
}

// ParseRules reads the protocol version of a peer. Any text that is no valid announcement gives the zero value, because
// other programs may use that field as they like.
func ParseRules(text string) Rules {
	rest, isAnnouncement := strings.CutPrefix(text, rulesPrefix)
	if !isAnnouncement || len(text) > MaxRulesText {
		return Rules{}
	}
	fields := strings.Split(rest, " ")
	latest, err := strconv.ParseUint(fields[0], 10, 8)
	if err != nil {
		return Rules{}
	}
	rules := Rules{Latest: network.RuleVersion(latest)}
	for _, field := range fields[1:] {
		next, ok := parseSwitch(field)
		if !ok {
			return Rules{}
		}
		rules.Schedule = append(rules.Schedule, next)
	}
	if rules.Schedule.Validate() != nil || rules.String() != text {
		return Rules{}
	}
	return rules
}

func parseSwitch(field string) (_ network.RuleSwitch, ok bool) {
	epochText, versionText, _ := strings.Cut(field, ":")
	epoch, epochErr := strconv.ParseUint(epochText, 10, 32)
	version, versionErr := strconv.ParseUint(versionText, 10, 8)
	parsed := network.RuleSwitch{Epoch: wire.EpochID(epoch), Version: network.RuleVersion(version)}
	return parsed, epochErr == nil && versionErr == nil
}

// Readiness says whether a peer claims that it will follow the schedule of this node. It is a text for people.
type Readiness string

// The values of Readiness. It is empty if neither node has a schedule.
const (
	Ready Readiness = "ready"
	// OldRelease has the same schedule, with a version that its release does not know.
	OldRelease Readiness = "old release"
	// OtherFile has another schedule, or none.
	OtherFile Readiness = "other file"
)

// ReadinessFor compares an announcement with the local schedule.
func (r Rules) ReadinessFor(local network.RuleSchedule) Readiness {
	_, hasUnknownVersion := local.FirstAbove(r.Latest)
	switch {
	case !slices.Equal(r.Schedule, local):
		return OtherFile
	case len(local) == 0:
		return ""
	case hasUnknownVersion:
		return OldRelease
	default:
		return Ready
	}
}

// Announcer is a connected peer with the schedule that it announces.
type Announcer struct {
	Schedule network.RuleSchedule
	// Named is set if the settings name the peer, and Dialled if this node has opened a connection to it.
	Named, Dialled bool
}

// LackedSwitch returns the earliest switch that the local schedule lacks, of those that are worth a warning. Anybody
// can connect with many peers. So a switch needs a named peer, or most of the dialled peers. All peers count only for
// a node that has dialled none.
func LackedSwitch(local network.RuleSchedule, peers []Announcer) (earliest network.RuleSwitch, found bool) {
	hasDialled := slices.ContainsFunc(peers, func(p Announcer) bool { return p.Dialled })
	voters := 0
	votes := make(map[network.RuleSwitch]int)
	for _, p := range peers {
		if hasDialled && !p.Dialled {
			continue
		}
		voters++
		if lacked, lacks := local.Lacks(p.Schedule); lacks {
			votes[lacked]++
		}
	}
	for _, p := range peers {
		lacked, lacks := local.Lacks(p.Schedule)
		isCredible := lacks && (p.Named || 2*votes[lacked] > voters)
		isEarliest := !found || lacked.Epoch < earliest.Epoch
		if isCredible && isEarliest {
			earliest = lacked
			found = true
		}
	}
	return earliest, found
}
