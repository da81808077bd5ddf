package monitor

import (
	"sync"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// FarmView has the node's identities, disks and tasks as clients see them.
type FarmView struct {
	rows *farmRows

	// identities are in the order of rows.steps, and index has their positions.
	identities []*pb.Identity
	index      map[wire.NodeID]int
	// sorted caches a []*pb.Identity for each order that a client has requested.
	sorted sync.Map
	totals *pb.Totals
	backup *pb.Backup
	// steps has the step of each identity, but only if the identities are few.
	steps []*pb.IdentityStep

	// identitiesBySchedule counts the smeshing identities by the name of their schedule.
	identitiesBySchedule map[string]uint32
	schedulesInUse       []schedule.Schedule
	// stages are those of the smeshing identities, each once.
	stages []stage

	// work has neither Queue nor Copies, whose pages are cut from queue and copies. Its Disks are in the order of
	// rows.disks.
	work     *pb.Work
	queue    []*pb.Task
	copies   []*pb.Copy
	activity activity
	// unschedulable has the ids of the PostInit tasks for which no disk has free space.
	unschedulable map[int64]bool

	// disks has the disks by the names that tasks use for them.
	disks map[string]*diskView
	// served has all disks with each name that running workers have mounted. More than one are clones.
	served map[string][]*farm.Disk
	// plannedDisks are the disks as they will be when all open PostInit tasks are done.
	plannedDisks []farm.Disk
	// unwritten has those tasks by the planned disk to which they write.
	unwritten map[*farm.Disk][]*activation.Task
	// devices have the forecasts for the proofs on the disks.
	devices []*outlook.Device

	machines []*Machine
	space    Space

	problems []triage.Problem
}

// newFarmView computes the view in stages, each of which builds on the stages before it. It does no I/O.
func newFarmView(rows *farmRows) *FarmView {
	v := &FarmView{rows: rows, work: new(pb.Work), backup: rows.describeBackups()}
	v.addDisks()
	v.addIdentities()
	v.addSchedules()
	v.addActivity()
	v.addWork()
	v.addPlacements()
	v.addPlans()
	v.addMachines()
	v.runHealthChecks()
	v.addTotals()
	return v
}

// Identity returns a local identity; nil for any other id.
func (v *FarmView) Identity(id wire.NodeID) *pb.Identity {
	if i, ok := v.index[id]; ok {
		return v.identities[i]
	}
	return nil
}

// WasRead reports whether the view has any rows. It has none until the first read has succeeded.
func (v *FarmView) WasRead() bool { return v.rows != nil && !v.rows.now.IsZero() }

// stepOf returns the step of a local identity; nil for any other id.
func (v *FarmView) stepOf(id wire.NodeID) *activation.IdentityStep {
	if i, ok := v.index[id]; ok {
		return &v.rows.steps[i]
	}
	return nil
}
