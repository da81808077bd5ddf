package monitor

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/health"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

var mainnet = atx.CalendarOf(new(network.Mainnet()))

// healthy returns two identities of mainnet that prove on one disk, ten hours before the end of the
// cycle gap. The disk reads the data of each in four hours.
func healthy() *farmRows {
	n := network.Mainnet()
	f := &farmRows{
		network: &n, schedules: schedule.Only(&n),
		earnings: new(earnings), keys: make(map[wire.NodeID]bool),
	}
	f.now = mainnet.RoundStart(31).Add(-10 * time.Hour)
	for i := range byte(2) {
		f.addKey(wire.NodeID{i})
		f.steps = append(f.steps, activation.IdentityStep{
			Node: wire.NodeID{i}, Name: fmt.Sprint(i, ".key"), Step: activation.StepProve, Publish: 30, Units: 4,
		})
		f.details = append(f.details, activation.LocalDetails{
			Node: wire.NodeID{i}, Disk: "disk", Signing: signing.Guarded,
		})
		f.tasks = append(f.tasks, activation.Task{
			ID: int64(i) + 1, Kind: contract.PostProve, State: contract.TaskStateWaiting, Node: wire.NodeID{i},
			Disk: "disk", Units: 4,
			Created: f.now.Add(-time.Hour), Deadline: new(mainnet.PublishEnds(30)),
		})
	}
	first := &f.tasks[0]
	first.State, first.Heartbeat, first.PerSecond = contract.TaskStateRunning, &f.now, (256<<30)/(4*time.Hour).Seconds()
	first.Done, first.Advanced = 1<<30, &f.now
	f.disks = []farm.Disk{{Name: "disk", Mounted: true, Seen: f.now.Add(forecast.Never)}}
	return f
}

func TestProblems_NoneWhileGPUsServeAnotherIdentity(t *testing.T) {
	f := healthy()
	f.disks = nil
	for i := range f.tasks {
		task := &f.tasks[i]
		task.Kind, task.State, task.Heartbeat = contract.PostInit, contract.TaskStateRunning, &f.now
		task.Done, task.Total, task.Advanced = 0, 2, &task.Created
	}
	require.Equal(t, "TaskStalled", placedView(f).problems[0].Name)
	f.tasks[0].Done, f.tasks[0].Advanced = 1, &f.now
	require.Empty(t, placedView(f).problems)
}

func TestTasks_HaveAnETA(t *testing.T) {
	f := healthy()
	v := placedView(f)
	require.Empty(t, v.problems)
	require.WithinDuration(t, f.now.Add(400*time.Minute), v.queue[1].Progress.Eta.AsTime(), 10*time.Minute,
		"a proof reads five sixths of its data")
	require.WithinDuration(t, f.now.Add(10*time.Hour), v.queue[1].Deadline.AsTime(), 0)

	f.tasks[0].PerSecond /= 2
	v = placedView(f)
	require.EqualValues(t, 1, v.work.Late)
	require.Equal(t, "1.key", v.queue[0].IdentityName)

	f.tasks[0].Kind, f.tasks[1].Kind, f.tasks[1].Disk, f.tasks[0].PerSecond =
		contract.PostInit, contract.PostInit, "", 1e-9
	f.disks = nil
	v = placedView(f)
	require.EqualValues(t, 2, v.work.Late)
	require.Empty(t, v.problems, "new data only joins a later round")
}

func TestProblems_OfIdentities(t *testing.T) {
	incident := func(event string, kind uint8) func(*farmRows) {
		return func(f *farmRows) { f.incidents = []activation.Incident{{Event: event, Kind: kind}} }
	}
	for summary, change := range map[string]func(*farmRows){
		"The signing guard refused 1 atx signature": incident(activation.IncidentRefused, uint8(signing.SlotATX)),
		"1 identity missed the ATX deadline":        incident(activation.IncidentMissed, 0),
		"1 identity is not held":                    incident(activation.IncidentLease, 0),
		"Data check failed": func(f *farmRows) {
			f.incidents = []activation.Incident{{Event: activation.IncidentTask, TaskKind: contract.PostCheck}}
		},

		"may be signing for it: copied": func(f *farmRows) {
			f.steps[0].Step, f.steps[0].Message = activation.StepHalted, "why"
			f.details = []activation.LocalDetails{{Node: f.steps[0].Node, Signing: signing.Copied}}
		},
		"proven malicious": func(f *farmRows) {
			f.steps[0].Step, f.steps[0].Message = activation.StepRetired, "why"
			f.details = []activation.LocalDetails{{Node: f.steps[0].Node, Signing: signing.Malicious}}
		},
		"of 2 identities cannot be used": func(f *farmRows) {
			f.steps[0].Unavailable, f.steps[1].Unavailable = true, true
		},
		"does not match its first ATX": func(f *farmRows) { f.steps[0].WrongCommitment = true },
		"and no weight in this epoch":  func(f *farmRows) { delete(f.keys, wire.NodeID{1}) },
		"1 identity has no key": func(f *farmRows) {
			f.earnings.weights = map[wire.NodeID]uint64{{1}: 5}
			delete(f.keys, wire.NodeID{1})
		},
		"1 identity is making no progress": func(f *farmRows) { f.steps[0].Message = "PoET refused" },
		"will not be ready in time":        func(f *farmRows) { f.tasks[0].PerSecond /= 2 },
		"waited 1h0m0s without a worker":   func(f *farmRows) { f.tasks[1].Disk = "another" },
		"has 9h0m0s left to publish": func(f *farmRows) {
			f.tasks, f.steps, f.now = nil, f.steps[:1], mainnet.PublishEnds(30).Add(-9*time.Hour)
		},
		"has stopped reporting": func(f *farmRows) {
			f.workers = []activation.Worker{{Seen: f.now.Add(-time.Minute)}}
		},
		"1 disk may not fit": func(f *farmRows) { f.tasks[0].PerSecond *= 0.7 },
		"is making no progress": func(f *farmRows) {
			f.tasks[0].Done, f.tasks[0].Total, f.tasks[0].Advanced = 1, 2, &f.tasks[0].Created
		},
		"1 identity lost eligibilities": func(f *farmRows) {
			f.earnings.recentLosses = map[wire.NodeID]loss{{}: {mainnet.Clock.LayerAt(f.now) - 1, hareFailed}}
		},
		"its round begins in 1m0s": func(f *farmRows) {
			f.tasks, f.now, f.steps[0].Step, f.steps[0].Publish = nil, mainnet.RoundStart(31).Add(-time.Minute),
				activation.StepRegister, 31
		},
	} {
		t.Run(summary, func(t *testing.T) {
			f := healthy()
			change(f)
			found := placedView(f).problems
			require.Len(t, found, 1, summary)
			require.Contains(t, found[0].String(), summary)
			require.NotEmpty(t, found[0].Resolution, summary)
		})
	}
}

func TestProblems_OfTheNode(t *testing.T) {
	f := healthy()
	for name, change := range map[string]func(*nodeHealth){
		"":                          func(*nodeHealth) {},
		"DatabaseDown":              func(v *nodeHealth) { v.databaseErr = io.EOF },
		"ServiceDown gossip":        func(v *nodeHealth) { v.gossipErr = io.EOF },
		"NATSDown":                  func(v *nodeHealth) { v.busErr = io.EOF },
		"ServiceDown state":         func(v *nodeHealth) { v.signs.State = new(f.now.Add(-time.Minute)) },
		"NotSynced":                 func(v *nodeHealth) { v.peers.Synced, v.layers.Processed = false, 0 },
		"LayersBehind tortoise":     func(v *nodeHealth) { v.layers.Processed -= 5 },
		"ConsensusFailing state":    func(v *nodeHealth) { v.layers.Applied -= 5 },
		"LayersBehind state":        func(v *nodeHealth) { v.layers.Applied -= 13 },
		"BeaconMissing":             func(v *nodeHealth) { v.signs.Beacon = false },
		"ClockWrong history":        func(v *nodeHealth) { v.peers.Synced, v.layers.Processed = false, 9240 },
		"ClockWrong":                func(v *nodeHealth) { v.peers.Synced, v.peers.ClockOffset = false, time.Minute },
		"NodeIsolated no peers":     func(v *nodeHealth) { v.peers.Peers = 0 },
		"NodeIsolated ballots":      func(v *nodeHealth) { v.peers.Silent = true },
		"ConsensusFailing no block": func(v *nodeHealth) { v.tip.emptyLayers = 2 },
		"LayersBehind block":        func(v *nodeHealth) { v.lastBlock -= 9 },

		"DatabaseLoginRefused": func(v *nodeHealth) { v.databaseErr = &pgconn.PgError{Code: "28P01"} },
	} {
		t.Run(cmp.Or(name, "healthy"), func(t *testing.T) {
			m := New(&node.Node{Network: *f.network, Schedules: f.schedules}, Process{})
			m.health = nodeHealth{
				signs:     health.Signs{Consensus: &f.now, State: &f.now, Activation: &f.now, Beacon: true, Now: f.now},
				layers:    node.Status{Current: 9000, Processed: 9000, Applied: 9000},
				lastBlock: 9000,
				peers:     contract.GossipReply{Synced: true, Peers: 1, Listed: true, Evidence: contract.EvidenceFound},
			}
			change(&m.health)
			name, observed, _ := strings.Cut(name, " ")
			first, _ := m.status(f.now)
			later, _ := m.status(f.now.Add(time.Hour))
			require.Equal(t, name, strings.Join(namesOf(slices.Concat(first.Problems, first.Notices)), ","))
			require.Equal(t, name, strings.Join(namesOf(later.Problems), ","))
			for _, p := range later.Problems {
				require.Contains(t, p.Summary, observed)
			}
			require.Equal(t, first.Services, later.Services, "since when a service is unavailable does not change")
			require.Equal(t, len(later.Problems), exported(m), "%s is an alert after an hour", name)
		})
	}
}

func TestProblems_NameTheClockOfAStandaloneNode(t *testing.T) {
	h := nodeHealth{layers: node.Status{Current: 9000, Processed: 9240}, peers: contract.GossipReply{Synced: true}}
	const standalone = true
	found := h.checkSync(healthy().network, standalone, nil)
	require.NotNil(t, found)
	require.Equal(t, problems.ClockWrong, found.Problem)
}

func namesOf(all []*pb.Problem) []string {
	return slicesx.Map(all, func(p **pb.Problem) string { return (*p).Alert })
}

// exported returns the number of series in the metric of problems.
func exported(m *Monitor) int {
	series := make(chan prometheus.Metric, 100)
	m.triage.Collect(series)
	return len(series)
}

func TestProblems_NameTheEvidenceThatListeningIdentitiesWaitFor(t *testing.T) {
	identities := []activation.LocalDetails{
		{Node: wire.NodeID{1}, Signing: signing.Guarded}, {Node: wire.NodeID{2}, Signing: signing.Imported},
		{Node: wire.NodeID{3}, Signing: signing.Confirmed}, {Node: wire.NodeID{4}, Signing: signing.NetworkStopped},
	}
	for evidence, expected := range map[contract.Evidence][]float64{
		contract.EvidenceFound: {}, contract.EvidenceImpossible: {1}, contract.EvidenceAwaited: {2},
	} {
		h := nodeHealth{peers: contract.GossipReply{Synced: true, Peers: 1, Listed: true, Evidence: evidence}}
		waiting := slicesx.Map(h.checkEvidence(identities), func(p *triage.Problem) float64 { return p.Value })
		require.ElementsMatch(t, expected, waiting)
	}
}

func TestProblems_NoneBecauseAnIdentityListens(t *testing.T) {
	f := healthy()
	f.tasks, f.steps, f.now = nil, f.steps[:1], mainnet.RoundStart(31).Add(-time.Hour)
	f.steps[0].Step, f.steps[0].Message = activation.StepPublish, "the identity is not currently signing"
	f.earnings.recentLosses = map[wire.NodeID]loss{{}: {mainnet.Clock.LayerAt(f.now) - 5, notSigned}}
	require.Len(t, placedView(f).problems, 3)
	d := &f.details[0]
	d.Signing = signing.Imported
	require.Empty(t, placedView(f).problems)
	d.Signing, d.SigningSince = signing.Guarded, f.now.Add(-time.Minute)
	require.Empty(t, placedView(f).problems)
	d.SigningSince = f.now.Add(-6 * time.Minute)
	require.Len(t, placedView(f).problems, 2, "by now its ATX must be signed")
	d.Signing, f.now = signing.Imported, mainnet.PublishEnds(30).Add(-time.Hour)
	require.Equal(t, "ATXAtRisk", placedView(f).problems[0].Name)
}

func TestProblems_OnlyATXsThatThisNodeCouldHavePublishedAreMissed(t *testing.T) {
	s, now := seed(t, network.Mainnet()), mainnet.EpochStart(30)
	s.publish(20, 16, 1000, "imported", "failed")
	s.step(now, activation.StepRegister, 30, "", "failed")
	s.step(now, activation.StepWaitWindow, 31, "", "imported", "failed")
	require.Len(t, s.monitorAt(now).farm.rows.incidents, 1)
	s.network.Restored = s.network.FirstLayer(32)
	require.Empty(t, s.monitorAt(now).farm.rows.incidents)
}

// An identity that listens registers for its next round before it may sign its ATX.
func TestProblems_ATXIsNotMissedWhileItIsWithheld(t *testing.T) {
	s, now := seed(t, network.Mainnet()), mainnet.EpochStart(30)
	s.publish(29, 16, 1000, "listening")
	s.step(now, activation.StepRegister, 29, "", "listening")
	s.step(now, activation.StepPublish, 30, "", "listening")
	s.exec(`INSERT INTO activation.challenges (node_id, publish_epoch, sequence, previous, positioning, withheld)
		VALUES (sha256('listening'), 31, 2, sha256('previous'), sha256('previous'), 'ATX')`)
	s.step(now, activation.StepRegister, 31, "", "listening")
	require.Empty(t, s.monitorAt(now).farm.rows.incidents)

	s.exec("UPDATE activation.challenges SET withheld = NULL")
	require.Len(t, s.monitorAt(now).farm.rows.incidents, 1, "it has expired")
	s.publish(30, 16, 1000, "listening")
	require.Empty(t, s.monitorAt(now).farm.rows.incidents)
}

func TestProblems_FailedProofEndsWithTheNextOne(t *testing.T) {
	s, now := seed(t, network.Mainnet()), mainnet.EpochStart(30)
	s.step(now, activation.StepProve, 30, "", "moved")
	const proof = `INSERT INTO activation.tasks (kind, node_id, key, input, state, result, ended_at)
		VALUES ('PostProve', sha256('moved'), '%s', '', '%[1]s', %s, clock.now() - interval '%s')`
	s.exec(fmt.Sprintf(proof, "failed", "NULL", "2 min"))
	require.Len(t, s.monitorAt(now).farm.rows.incidents, 1)
	s.exec(fmt.Sprintf(proof, "completed", "''", "1 min"))
	require.Empty(t, s.monitorAt(now).farm.rows.incidents)
}
