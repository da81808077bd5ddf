package console

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/types/known/durationpb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
)

func soundDisk(name string) *monitor.Disk {
	gaps := []*pb.GapForecast{{Margin: durationpb.New(time.Hour)}}
	return &monitor.Disk{Disk: &pb.Disk{Name: name, Identities: 1, BytesPerSecond: 2e8, Gaps: gaps}}
}

func soundMachine(name string) *monitor.Machine {
	return &monitor.Machine{
		Name: name, Workers: []*pb.Worker{{}}, Storage: &pb.StorageWorker{Running: true, Identities: 2},
		Disks: []*monitor.Disk{soundDisk("d1"), soundDisk("d2")},
	}
}

func TestMachineRow_HasTheWorstHealth(t *testing.T) {
	for expected, change := range map[health]func(*monitor.Machine){
		inTime:       func(m *monitor.Machine) { m.Disks[1].Identities = 0 },
		silent:       func(m *monitor.Machine) { m.Storage.Running = false },
		notAvailable: func(m *monitor.Machine) { m.Disks[1].Error = "input/output error" },
		outOfService: func(m *monitor.Machine) { m.Disks[1].Disk = &pb.Disk{Error: "input/output error"} },
		dataUnusable: func(m *monitor.Machine) { m.Disks[1].Unusable = 1 },
		proofsLate:   func(m *monitor.Machine) { m.Disks[1].Late = 1 },
		mayNotFit:    func(m *monitor.Machine) { m.Disks[1].Gaps[0].Margin = durationpb.New(-time.Minute) },
		hasWarning:   func(m *monitor.Machine) { m.Disks[1].Copies = []*pb.Copy{{State: "damaged"}} },
		notMeasured:  func(m *monitor.Machine) { m.Disks[1].Disk = &pb.Disk{Identities: 1} },
		diskRefused:  func(m *monitor.Machine) { m.Refusal = "its name is in use" },
		hot:          func(m *monitor.Machine) { m.Workers[0].Temperatures = map[string]float64{"GPU": 90} },
		idle:         func(m *monitor.Machine) { m.Disks = nil },
	} {
		machine := soundMachine("a")
		change(machine)
		require.Equal(t, expected, newMachineRow(machine, true).Health)
		require.Equal(t, notKnown, newMachineRow(machine, false).Health)
	}
}

func TestHealth_NoSignHasTwoColours(t *testing.T) {
	for _, a := range worstFirst {
		for _, b := range worstFirst {
			require.True(t, a.Sign != b.Sign || a.Tone == b.Tone, "%v and %v", a, b)
		}
	}
}

func TestFarmView_OnlyTroubleChangesTheOrder(t *testing.T) {
	machines := []*monitor.Machine{soundMachine("a"), soundMachine("b"), soundMachine("c"), soundMachine("d")}
	machines[1].Disks[0].Filling = new(pb.Progress)
	machines[2].Disks[0].Warning = "a directory cannot be read"
	machines[3].Disks[0].Error = "input/output error"
	var order string
	for _, row := range newFarmView(machines, true, farmFilter{}).Rows {
		order += row.Name
	}
	require.Equal(t, "dcab", order)
}

func TestLabels_TellDisksApart(t *testing.T) {
	for names, labels := range map[string]string{
		"d1 d10":                    "d1 d10",
		"/mnt/d1/post /mnt/d2/post": "d1 d2",
		"/srv/post":                 "post",
		"WUH7222_2TG4K8YD disk12":   "…K8YD disk12",
	} {
		var disks []*monitor.Disk
		for name := range strings.FieldsSeq(names) {
			disks = append(disks, soundDisk(name))
		}
		require.Equal(t, strings.Fields(labels), labelsOf(disks))
	}
}
