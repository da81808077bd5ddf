package monitor

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/health"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// These tests run the monitor on the rows of a farm on mainnet.

var farmNetwork = network.Mainnet()

const (
	// The farm has two storage workers with a disk each. A disk has eight identities in each of two schedules.
	farmDisks, perGap = 2, 8
	farmUnits         = 16
	// A proof reads five sixths of its data.
	diskRate, proofTime = 250_000_000, 61 * time.Minute
)

// farmSchedules has a second gap that ends only half a day before the epoch.
func farmSchedules() schedule.Set {
	set := schedule.Only(&farmNetwork, "http://a")
	late := schedule.Schedule{Name: "late", PoetParams: farmNetwork.Poet, PoETs: []string{"http://b"}}
	late.PhaseShift = 324 * time.Hour
	set.All = append(set.All, late)
	return set
}

// mainnetFarm is what the monitor reads at a time.
type mainnetFarm struct {
	*farmRows
	health nodeHealth
}

func farmAt(now time.Time) *mainnetFarm {
	layer := farmNetwork.Clock().LayerAt(now)
	f := &mainnetFarm{
		farmRows: &farmRows{
			network: &farmNetwork, schedules: farmSchedules(), now: now, earnings: new(earnings),
			keys: make(map[wire.NodeID]bool), scheduled: make(map[wire.NodeID]activation.IdentitySchedule),
		},
		health: nodeHealth{
			signs: health.Signs{
				Consensus: &now, State: &now, Activation: &now, PoET: &now, Worker: &now, Beacon: true, Now: now,
			},
			layers: node.Status{Current: layer, Processed: layer - 1, Applied: layer - 1}, lastBlock: layer - 1,
			peers:    contract.GossipReply{Synced: true, Peers: 20, Listed: true, Evidence: contract.EvidenceFound},
			settings: &contract.SmeshingReply{Smeshing: true},
		},
	}
	f.health.peers.Network = contract.NetworkView{
		Consensus: contract.ConsensusReply{Current: layer, LastVotable: layer + 100_000}, Voting: 0.99,
	}
	f.measured = make(map[string]farm.Measured)
	for d := range farmDisks {
		disk := fmt.Sprint("disk", d)
		f.rehearse(disk, diskRate)
		report := contract.WorkerReport{Name: disk, IdleKinds: []contract.TaskKind{contract.PostProve}}
		f.workers = append(f.workers, activation.Worker{WorkerReport: report, Seen: now})
		f.disks = append(f.disks, farm.Disk{
			Name: disk, Place: contract.Place{Worker: fmt.Sprint("rack", d), Disk: "a"}, Mounted: true, Seen: now,
			Worker: disk, Capacity: 1 << 50, Status: contract.DiskStatus{Device: "sda"},
		})
		for _, s := range f.schedules.All {
			for turn := range perGap {
				f.addSmeshing(disk, s, turn)
			}
		}
	}
	f.addWaiting()
	return f
}

func (f *mainnetFarm) rehearse(disk string, rate uint64) {
	cost := contract.ProofCost{ReadRate: rate, HashRate: 500, ScanRate: 4e9, Cores: 32}
	f.measured[disk] = farm.Measured{At: f.now.Add(-12 * time.Hour), Costs: []contract.ProofCost{cost}}
}

func (f *mainnetFarm) add(disk string, step activation.Step) *activation.IdentityStep {
	id := wire.NodeID{byte(len(f.steps))}
	f.addKey(id)
	f.details = append(f.details, activation.LocalDetails{Node: id, Disk: disk, Signing: signing.Guarded})
	f.steps = append(f.steps, activation.IdentityStep{Node: id, Name: fmt.Sprint(id[0]), Step: step})
	return &f.steps[len(f.steps)-1]
}

func (f *mainnetFarm) addTask(kind contract.TaskKind, id wire.NodeID, created time.Time, taken bool) *activation.Task {
	t := activation.Task{
		ID: int64(len(f.tasks) + 1), Kind: kind, State: contract.TaskStateWaiting, Node: id,
		Disk:  f.details[id[0]].Disk,
		Units: farmUnits, Created: created,
	}
	if taken {
		t.State, t.Heartbeat, t.Total = contract.TaskStateRunning, &f.now, f.labels(farmUnits)
	}
	f.tasks = append(f.tasks, t)
	return &f.tasks[len(f.tasks)-1]
}

// addSmeshing adds an identity whose proof has a turn on its disk.
func (f *mainnetFarm) addSmeshing(disk string, of schedule.Schedule, turn int) {
	c, s := of.Calendar(&farmNetwork), f.add(disk, activation.StepWaitPoet)
	f.scheduled[s.Node] = activation.IdentitySchedule{State: schedule.State{Option: of.Name}}
	for s.Units, s.Publish = farmUnits, 28; !f.now.Before(c.WindowOpens(s.Publish + 1)); {
		s.Publish++
	}
	created := c.RoundEnds(s.Publish).Add(5 * time.Minute)
	switch reading := f.now.Sub(created) - time.Duration(turn)*proofTime; {
	case f.now.Before(c.WindowOpens(s.Publish).Add(20 * time.Minute)):
		s.Step = activation.StepRegister
	case reading >= proofTime:
		s.Step, s.Publish = activation.StepWaitWindow, s.Publish+1
	case !f.now.Before(created):
		s.Step = activation.StepProve
		t := f.addTask(contract.PostProve, s.Node, created, true)
		t.Total, t.Deadline = t.Total*post.LabelSize, new(c.PublishEnds(s.Publish))
		if reading >= 0 {
			t.PerSecond = diskRate
			t.Done, t.Advanced = 1+uint64(t.PerSecond*reading.Seconds()), &f.now
		} else if turn == perGap-1 { // a more urgent proof has interrupted it
			t.Done, t.Advanced = 1, &created
		} else { // the k2pow workers are busy, or none has started yet
			f.addTask(contract.K2Pow, s.Node, created, false)
		}
	}
}

// addWaiting adds new identities, of which one has the GPUs, and other tasks that wait for a slot.
func (f *mainnetFarm) addWaiting() {
	began := mainnet.EpochStart(20)
	for i, disk := range []string{"disk0", "disk1", "disk1", ""} {
		t := f.addTask(contract.PostInit, f.add(disk, activation.StepInit).Node, began, i < 2)
		t.Done, t.Advanced = 1, &began
		if i == 0 {
			t.Advanced, t.PerSecond = &f.now, 6e6
		}
	}
	for _, kind := range []contract.TaskKind{contract.PostCheck, contract.PostRehearse} {
		f.addTask(kind, f.steps[0].Node, f.now.Add(-11*time.Hour), false)
	}
}

// alertsOf returns the problems that a monitor finds in a farm, and those of which an operator is notified.
func alertsOf(m *Monitor, f *mainnetFarm) (found, due []string) {
	m.health, m.farm = f.health, placedView(f.farmRows)
	_, alerts := m.status(f.now)
	for _, a := range alerts {
		found = append(found, a.Alert)
		if a.Due {
			due = append(due, a.Alert)
			due = append(due, namesOf(a.Consequences)...)
		}
	}
	return found, due
}

func mainnetMonitor() *Monitor {
	return New(&node.Node{Network: farmNetwork, Schedules: farmSchedules()}, Process{})
}

func TestMainnet_HealthyEpochHasNoProblem(t *testing.T) {
	needs.Time(t)
	m, start := mainnetMonitor(), mainnet.EpochStart(30)
	for now := start; now.Before(mainnet.EpochStart(31).Add(time.Hour)); now = now.Add(13 * time.Minute) {
		found, _ := alertsOf(m, farmAt(now))
		require.Empty(t, found, "%v after the start: %v", now.Sub(start), m.farm.problems)
	}
}

func TestMainnet_FaultsAreAlertsInTime(t *testing.T) {
	needs.Time(t)
	tested := make(map[*problems.Problem]bool)
	for _, c := range mainnetFaults {
		t.Run(c.problem.Name, func(t *testing.T) {
			m := mainnetMonitor()
			for passed := time.Duration(0); !tested[c.problem] || passed == 0; passed += c.within / 20 {
				require.LessOrEqual(t, passed, c.within, c.problem.Name)
				f := farmAt(c.at.Add(passed))
				c.fault(f)
				_, due := alertsOf(m, f)
				tested[c.problem] = slices.Contains(due, c.problem.Name)
			}
		})
	}
	for _, g := range problems.Catalogue() {
		for _, p := range g.Problems {
			require.True(t, p.Code != "" || tested[p], "add a fault for %s to mainnetFaults", p.Name)
		}
	}
}

// An initialization that runs for months must not hide that its worker takes no check.
func TestMainnet_AWorkerReportsWhyATaskWaits(t *testing.T) {
	f := farmAt(midRound)
	check := &f.tasks[len(f.tasks)-2]
	require.Equal(t, forTurn, placedView(f.farmRows).describeTask(check).WaitsFor)
	f.workers[0].IdleKinds = append(f.workers[0].IdleKinds, check.Kind)
	v := placedView(f.farmRows)
	require.Equal(t, forWorker, v.describeTask(check).WaitsFor)
	require.Equal(t, "PostCheck", v.found(problems.TaskWithoutWorker).Subject)
}
