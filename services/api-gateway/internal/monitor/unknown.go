package monitor

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/health"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// unknownParts returns the parts of the status that could not be read, and records the time for the others.
func (m *Monitor) unknownParts(now time.Time) (unknown []*pb.Unknown) {
	add := func(part string, err error, readAt time.Time) {
		if err == nil {
			m.readAt[part] = now
			return
		}
		entry := &pb.Unknown{Part: part, Reason: triage.PlainText(reasonOf(err))}
		if !readAt.IsZero() {
			entry.Read = timestamppb.New(readAt)
		}
		unknown = append(unknown, entry)
	}
	h := &m.health
	rowsErr := cmp.Or(h.databaseErr, h.rowsErr)
	add(pb.PartLayers, rowsErr, m.readAt[pb.PartLayers])
	add(pb.PartFarm, m.whyFarmIsUnknown(), m.farm.rows.now)
	add(pb.PartSettings, cmp.Or(h.busErr, rowsErr, h.settingsErr), m.readAt[pb.PartSettings])
	add(pb.PartPeers, cmp.Or(h.busErr, h.gossipErr), time.Time{}) // a failed request clears the last reply
	return unknown
}

// checkReading returns the lock that holds up services, or else the first read that has failed although its server
// replies. checkServices reports the servers that do not.
func (m *Monitor) checkReading() []triage.Problem {
	h := &m.health
	switch farmErr := m.whyFarmIsUnknown(); {
	case h.databaseErr != nil:
		return nil
	case h.lock != nil && h.lock.CommitWait != "":
		return []triage.Problem{commitProblem(h.lock)}
	case h.lock != nil:
		return []triage.Problem{lockProblem(h.lock)}
	case h.rowsErr != nil:
		return []triage.Problem{readProblem(pb.PartLayers, h.rowsErr)}
	case farmErr != nil:
		return []triage.Problem{readProblem(pb.PartFarm, farmErr)}
	case h.settingsErr != nil && h.busErr == nil:
		return []triage.Problem{readProblem(pb.PartSettings, h.settingsErr)}
	}
	return nil
}

func readProblem(part string, err error) triage.Problem {
	found := triage.ErrorProblem(problems.StatusIncomplete, contract.APIService, err)
	found.Subject = part
	found.NeedsAction = store.Permanent(err)
	return found
}

func commitProblem(commit *health.Lock) triage.Problem {
	detail := fmt.Sprintf("the session with pid %d (user %q) has the wait event %s",
		commit.PID, commit.User, commit.CommitWait)
	found := triage.NewProblem(problems.CommitsWaiting, contract.APIService, detail)
	found.Subject = "the WAL disk"
	if commit.WaitsForStandby() {
		found.Subject = "a synchronous standby"
	}
	return found
}

func lockProblem(lock *health.Lock) triage.Problem {
	detail := fmt.Sprintf("the session with pid %d (user %q, application %q) holds the lock",
		lock.PID, lock.User, lock.Application)
	if lock.Age > 0 {
		detail += fmt.Sprintf(", in a transaction that began %v ago", lock.Age.Round(time.Second))
	}
	if lock.Statement != "" {
		detail += fmt.Sprintf("; the statement %q is waiting for it", lock.Statement)
	}
	found := triage.NewProblem(problems.DatabaseLocked, contract.APIService, detail)
	found.Subject = cmp.Or(lock.Table, "a row")
	return found
}

var errNoRefresh = errors.New("the gateway has not computed a new status in time")

// blankSnapshot stands in for the first snapshot. It has only what the clock says.
func (m *Monitor) blankSnapshot() *Snapshot {
	now := m.node.Now()
	farm := emptyFarm(m.node)
	blank := &pb.Status{
		Time: timestamppb.New(now), Network: m.node.Network.Name, Clock: clockOf(&m.node.Network),
		Epoch: uint32(m.calendar.EpochAt(now)), Layer: uint32(m.calendar.Clock.LayerAt(now)),
		NextDeadline: farm.nextDeadline(now), Totals: farm.totals,
	}
	return &Snapshot{Status: m.allUnknown(blank, nil), FarmView: farm, replaced: m.started}
}

// allUnknown returns a copy of a status in which all parts are unknown. readAt may be nil.
func (m *Monitor) allUnknown(last *pb.Status, readAt *timestamppb.Timestamp) *pb.Status {
	out := proto.CloneOf(last)
	for _, part := range []string{pb.PartLayers, pb.PartFarm, pb.PartSettings, pb.PartPeers} {
		if out.UnknownPart(part) == nil {
			entry := &pb.Unknown{Part: part, Reason: errNoRefresh.Error(), Read: readAt}
			out.Unknown = append(out.Unknown, entry)
		}
	}
	notice := readProblem("current state", errNoRefresh)
	out.Notices = append(out.Notices, notice.Describe(m.process.Setup))
	return out
}
