package importer

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Packed is what a running node needs of an identity: its key, its records, and its options.
type Packed struct {
	// Name is the name of its resource, and of its key file without the extension.
	Name    string
	Key     signing.Key
	Records []byte

	// Units is 0 if no data was found. Any other number would request new data.
	Units uint32
	// Coinbase is empty if it is not known.
	Coinbase, Schedule string
}

// KnownUnits returns Units, or 0 if nothing shows that the identity has data. A file of 0.4.0 then has the network's
// minimum size, which must not count as a request for new data.
func (p *Packed) KnownUnits() uint32 {
	var doc records.Document
	if json.Unmarshal(p.Records, &doc) != nil {
		return 0 // the node refuses these records
	}
	hasData := doc.Progress != nil && doc.Progress.Data != nil
	if !hasData && doc.LastATX == nil {
		return 0
	}
	return p.Units
}

// OldSettings are the settings with which the old nodes ran.
type OldSettings struct {
	Network   *network.Params
	Schedules schedule.Set
	// Coinbase is zero if they have none. Then each identity keeps the coinbase of its last ATX.
	Coinbase wire.Address
	// Schedule is the name that their schedule has on the new node. Empty is any schedule with the same phase.
	Schedule string
}

// Reasons for which an identity cannot be packed with the given settings.
var (
	ErrSchedule = errors.New("its PoET round's end time does not match the configured schedule")
	ErrCoinbase = errors.New("its first ATX is complete, and needs the old node's coinbase")
)

// Pack returns the identity for a running node.
func (i *Identity) Pack(old *OldSettings) (p Packed, err error) {
	p = Packed{Name: i.resourceName(), Key: i.Key, Units: i.Units()}
	if i.Coinbase != nil && address.IsEmpty(*i.Coinbase) {
		return p, ErrCoinbase
	}
	if coinbase := old.Coinbase; !address.IsEmpty(coinbase) {
		p.Coinbase = address.Text(old.Network.HRP, coinbase)
	} else if i.Last != nil && !address.IsEmpty(i.Last.Coinbase) {
		p.Coinbase = address.Text(old.Network.HRP, i.Last.Coinbase)
	}
	p.Schedule = old.Schedule
	if p.Schedule == "" {
		s, found := i.Schedule(old)
		if !found {
			return p, ErrSchedule
		}
		p.Schedule = schedule.PhaseName(s.PhaseShift)
	}
	// A PoET proof has 140 kB, and would be in each identity's Secret. The node downloads it again.
	doc := *i.Records
	progress := *i.Records.Progress
	doc.Progress = &progress
	progress.PoetProof = nil
	p.Records, err = doc.Encode()
	return p, err
}

// Units returns the size of the identity's data by the newest evidence; 0 if there is none. Data may have shrunk
// since the initial proof, and a size that is too large would make it grow.
func (i *Identity) Units() uint32 {
	switch p := i.Records.Progress; {
	case i.Data != nil:
		return i.Data.Metadata.NumUnits
	case p.NIPoST != nil:
		return uint32(p.NIPoST.Units)
	case i.Last != nil:
		return i.Last.Units
	case p.InitialPost != nil:
		return uint32(p.InitialPost.Units)
	}
	return 0
}

// Schedule returns the schedule whose round ends when a PoET has said that the identity's does. Without a
// registration there is no evidence against the default one.
func (i *Identity) Schedule(old *OldSettings) (_ schedule.Schedule, found bool) {
	registered := i.Records.Progress.Registrations
	for _, s := range old.Schedules.All {
		ends := s.Calendar(old.Network).RoundEnds(i.Publish)
		if len(registered) == 0 || slices.ContainsFunc(registered, func(r records.Registration) bool {
			return time.Unix(0, r.RoundEnd).Sub(ends).Abs() <= max(s.CycleGap/4, 2*time.Second)
		}) {
			return s, true
		}
	}
	return schedule.Schedule{}, false
}

// resourceName has a part of the id, because every machine has a local.key.
func (i *Identity) resourceName() string {
	id := i.Key.NodeID()
	return fmt.Sprintf("%s-%x", cmp.Or(Label(strings.TrimSuffix(i.Name, ".key"), 29), "identity"), id[:5])
}

var notInLabel = regexp.MustCompile(`[^a-z0-9]+`)

// Label returns a DNS label of at most size bytes that resembles a text. It may be empty.
func Label(text string, size int) string {
	text = strings.TrimLeft(notInLabel.ReplaceAllString(strings.ToLower(text), "-"), "-")
	return strings.TrimRight(text[:min(len(text), size)], "-")
}
