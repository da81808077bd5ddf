package inventory_test

import (
	"cmp"
	"flag"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	it "github.com/smeshery/smeshery/internal/farm/inventory/inventorytest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

var sequences = flag.Uint64("sequences", 1000, "number of random sequences")

func TestSequences_LoseNoLabel(t *testing.T) {
	needs.Time(t)
	events := make(it.Events)
	for seed := range *sequences {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			m := &model{stamps: make(map[int64]int), written: make(map[string]int)}
			m.liar = newLiar(t, seed, events)
			m.Restore()
			it.Run(t, m, seed, events)
		})
	}
	t.Log(events)
	for _, event := range []string{
		"wipe", "remove spare copy", "pruned copy", "move", "initialize", "deleted file", "computed file", "proof",
		"withheld trial", "delete after move",
	} {
		require.Greater(t, events[event], int(*sequences/4), event)
	}
	for _, event := range []string{"lose source", "flip bit", "lose new worker", "confirm computing"} {
		require.Greater(t, events[event], int(*sequences/20), event)
	}
	for _, event := range []string{"recycle bin", "restore dump"} {
		require.Greater(t, events[event], int(*sequences/20), event)
	}
}

// In this sequence, a move repairs a damaged copy that is larger than the used one. Only a third copy has the file.
func TestMove_RepairsFromALargerCopy(t *testing.T) {
	const seed = 5282
	events := make(it.Events)
	m := &model{stamps: make(map[int64]int), written: make(map[string]int), liar: newLiar(t, seed, events)}
	m.Restore()
	it.Run(t, m, seed, events)
	require.Equal(t, 2, events["cancel move"], "the seed gives another sequence now")
}

var commitment = wire.ATXID{2}

// model has the rows of the queue in memory, and workers that do whatever a task says: they would also delete too much.
type model struct {
	it.Hardware
	liar     *liar
	folders  []it.Folder
	farm     inventory.Farm
	datasets [it.Identities]farm.Dataset
	drains   map[string]bool
	// written counts the changes of each directory, and stamps has that count for each copy.
	written  map[string]int
	stamps   map[int64]int
	ids      int64
	files    int
	computed []it.Computed
}

func (m *model) of(id wire.NodeID) *farm.Dataset { return &m.datasets[id[0]-1] }
func (m *model) Folders() []it.Folder            { return slices.Clone(m.folders) }
func (m *model) Set(h it.Hardware)               { m.Hardware = h }

func (m *model) Status() (*inventory.Farm, []farm.Dataset) {
	farm, all := m.farm, m.datasets
	farm.Disks = slices.Clone(farm.Disks)
	for i := range all {
		all[i].Copies, all[i].Tasks = slices.Clone(all[i].Copies), slices.Clone(all[i].Tasks)
	}
	return &farm, all[:]
}

func (m *model) Configure(id wire.NodeID, o contract.IdentityOptions) { m.of(id).Options = o }
func (m *model) SetSigning(id wire.NodeID, r signing.Reason)          { m.of(id).Signing = r }

func (m *model) SetDefault(units uint32) {
	for i := range m.datasets {
		m.datasets[i].DefaultUnits = units
	}
}

func (m *model) Restore() {
	m.farm, m.drains = inventory.Farm{Now: time.Unix(1e9, 0), Unit: it.Unit}, make(map[string]bool)
	for n := range m.datasets {
		m.datasets[n] = farm.Dataset{Node: it.Node(n), Bound: commitment, ATXUnits: 1, HasWorked: true}
	}
}

// Dump withdraws the confirmations of what it restores, as the queue does.
func (m *model) Dump() (restore func()) {
	_, dumped := m.Status()
	return func() {
		copy(m.datasets[:], dumped)
		for i := range m.datasets {
			h := &m.datasets[i]
			h.Options.Shrink, h.Options.Deletable = false, 0
			h.MayCompute, h.Reinitialize = false, h.Reinitialize && !h.Finished
			h.Tasks = nil
			for k := range h.Copies {
				h.Copies[k].Deletable = 0
			}
		}
	}
}

// adopt follows a request for an identity.
func (m *model) adopt(h *farm.Dataset) {
	if p := m.farm.Decide(h); p.AwaitsAdoption() {
		p.Used.Adopted = true
	}
}

// Drain leaves the liar's disk alone, because the operator does not know that it lies.
func (m *model) Drain(r contract.DrainRequest) {
	m.drains[r.Disks[0]] = !r.Cancel && r.Disks[0] != liarsDisk
	m.confirm(r.Deletions)
	for i := range m.datasets {
		h := &m.datasets[i]
		h.MayCompute = h.MayCompute || slices.Contains(r.MayCompute, h.Node)
		if h.MovedTo == r.Disks[0] && !r.Cancel {
			h.MovedTo = ""
		}
	}
}

func (m *model) Move(r contract.MoveRequest) {
	m.confirm(r.Deletions)
	h := m.of(r.Nodes[0])
	h.MoveTo, h.MovedTo = r.Destination, ""
	if r.Destination != "" {
		m.adopt(h)
	}
	h.MayCompute = h.MayCompute || slices.Contains(r.MayCompute, h.Node)
}

func (m *model) FlipBit(f it.Folder, file int) { m.at(dirOf(&f)).Files[file] = it.Wrong }

func (m *model) Prune(r contract.PruneRequest) {
	m.confirm(r.Deletions)
	for _, deletion := range r.Deletions {
		m.adopt(m.of(deletion.Node))
	}
}

// confirm stores confirmations that no later request withdraws, so the plan alone must keep the labels.
func (m *model) confirm(deletions []contract.Deletion) {
	for _, deletion := range deletions {
		copies := m.of(deletion.Node).Copies
		confirmed := slices.IndexFunc(copies, func(c farm.Copy) bool { return c.ID == deletion.Copy })
		copies[confirmed].Deletable = deletion.Bytes
	}
}

func (m *model) Initialize(id wire.NodeID) {
	h := m.of(id)
	if d := farm.DiskAt(m.farm.Disks, h.Location); !d.Available() || d.Seen != m.farm.Now {
		h.Location, h.MovedTo = farm.Location{}, ""
	}
	m.ids++
	h.Reinitialize = true
	h.Tasks = []farm.CopyTask{{ID: m.ids, Work: farm.Work{Kind: contract.PostInit, Units: h.Units}}}
}

func dirOf(f *it.Folder) string { return strconv.Itoa(f.Disk) + "/" + f.Name }

func (m *model) at(dir string) *it.Folder {
	for i := range m.folders {
		if f := &m.folders[i]; dir != "" && f.Disk == int(dir[0]-'0') && f.Name == dir[2:] {
			return f
		}
	}
	return nil
}

func (m *model) Delete(f it.Folder) {
	m.folders = slices.DeleteFunc(m.folders, func(o it.Folder) bool { return o.Disk == f.Disk && o.Name == f.Name })
}

func (m *model) Write(f it.Folder, rot bool) {
	m.Delete(f)
	m.folders = append(m.folders, f)
	if !rot {
		m.written[dirOf(&f)]++
	}
	for i := 0; rot && i < len(m.of(f.Node).Copies); i++ {
		m.of(f.Node).Copies[i].Due = true
	}
}

// announce stores what a running worker sees at a place.
func (m *model) announce(disk int) {
	row := farm.Disk{Name: m.Secret[disk], Place: it.Place(disk), Mounted: true, Listed: true, Seen: m.farm.Now}
	row.Status.Path = strconv.Itoa(disk)
	if !m.Full[disk] {
		row.Capacity, row.Status.Free = 1<<30, 1<<30
	}
	known := false
	for i := range m.farm.Disks {
		if d := &m.farm.Disks[i]; d.Place == row.Place {
			d.Mounted = false
			if d.Name == row.Name && !m.Unplugged[disk] {
				*d, known = row, true
			}
		}
	}
	if m.Unplugged[disk] {
		return
	}
	if !known {
		m.farm.Disks = append(m.farm.Disks, row)
	}
	here := row.Location()
	for i := range m.datasets {
		h := &m.datasets[i]
		h.Copies = slices.DeleteFunc(h.Copies, func(c farm.Copy) bool {
			return here.Covers(c.Location) && m.at(c.Dir) == nil
		})
	}
	for i := range m.folders {
		if m.folders[i].Disk == disk {
			m.put(here, &m.folders[i])
		}
	}
}

func (m *model) put(at farm.Location, f *it.Folder) *farm.Copy {
	h := m.of(f.Node)
	at.Dir = dirOf(f)
	i := slices.IndexFunc(h.Copies, func(c farm.Copy) bool { return c.Location == at })
	if i < 0 {
		m.ids++
		i, h.Copies = len(h.Copies), append(h.Copies, farm.Copy{ID: m.ids})
	}
	c := &h.Copies[i]
	if m.stamps[c.ID] != m.written[at.Dir] {
		m.stamps[c.ID], c.Verified, c.Due, c.Preferred = m.written[at.Dir], nil, true, false
		forgetVerifications(h, c)
	}
	c.Labels, c.Bytes, c.Extent = farm.Labels{Location: at}, f.Beyond(0), 0
	if c.Invalid = f.Count(it.Wrong) > 0 && f.Count(it.Good) == 0; !c.Invalid {
		c.Commitment, c.Units, c.Growing, c.Complete = commitment, f.Units, f.Growing, f.Count(it.Absent) == 0
	}
	for k, file := range f.Files {
		if file != it.Absent {
			c.Extent = uint64(k+1) * it.FileSize
		}
	}
	return c
}

func forgetVerifications(h *farm.Dataset, changed *farm.Copy) {
	changed.SpareFor, changed.Deletable = 0, 0
	for i := range h.Copies {
		if h.Copies[i].SpareFor == changed.ID {
			h.Copies[i].SpareFor = 0
		}
	}
}

// verify does the whole verification that the plan asks for, and reports whether there was one.
func (m *model) verify(h *farm.Dataset) bool {
	p := m.farm.Decide(h)
	if p.Verifying == nil || p.Disk == liarsDisk || p.Verifying.Disk == liarsDisk {
		return false
	}
	if p.Hides() {
		p.Verifying.Suspects = m.differences(p.Verifying, p.Used)
	}
	if len(p.Verifying.Suspects) > 0 {
		return true
	}
	unused := *p.Verifying.Copy
	if unused.Deletable == 0 || !p.Hides() {
		p.Verifying.SpareFor = p.Used.ID
		return true
	}
	m.Delete(*m.at(unused.Dir))
	h.Copies = slices.DeleteFunc(h.Copies, func(c farm.Copy) bool { return c.ID == unused.ID })
	return true
}

// differences returns the files whose checksums differ.
func (m *model) differences(unused, used *inventory.Copy) (files []uint64) {
	for k, file := range m.at(unused.Dir).Files {
		isLeftOut := file == it.Absent || file == it.Wrong && slices.Contains(unused.LeftOut, uint64(k))
		if !isLeftOut && file != m.at(used.Dir).Files[k] {
			files = append(files, uint64(k))
		}
	}
	return files
}

// compare does a repair whose source has suspect files, and reports whether the task is one.
func (m *model) compare(h *farm.Dataset, t *farm.CopyTask) bool {
	i := slices.IndexFunc(h.Copies, func(c farm.Copy) bool { return t.Source.Covers(c.Location) && c.Suspects != nil })
	if i < 0 || t.Kind != contract.PostRepair {
		return false
	}
	source, target := &h.Copies[i], m.at(t.Target.Dir)
	for _, k := range source.Suspects {
		if m.at(source.Dir).Files[k] == it.Wrong {
			source.LeftOut = append(source.LeftOut, k)
		} else if target.Files[k] == it.Wrong {
			target.Files[k] = it.Good
			m.written[t.Target.Dir]++
		}
	}
	source.Suspects = nil
	m.put(t.Target, target)
	return true
}

func (m *model) decide(h *farm.Dataset) {
	p := m.farm.Decide(h)
	tasks := p.Tasks(0)
	m.liar.check(&m.farm, p)
	h.Choice = p.Choice
	for _, c := range p.Copies {
		c.Used = c == p.Used
		c.Adopted = c.Adopted || c.Used && p.Adopts
	}
	if p.MoveEnded {
		h.MoveTo, h.MovedTo = "", h.Disk
	}
	if p.ConfirmationSpent {
		h.Options.Shrink = false
	}
	h.Tasks = slices.DeleteFunc(h.Tasks, func(t farm.CopyTask) bool { return slices.Contains(tasks.Cancel, t.ID) })
	for i := range h.Tasks {
		if t := &h.Tasks[i]; t.ID == tasks.Update {
			t.Work, t.Running = p.Work, t.Running && !tasks.Restart
		}
	}
	for _, trial := range tasks.Trials {
		m.ids++
		h.Tasks = append(h.Tasks, farm.CopyTask{ID: m.ids, Work: trial})
	}
	if tasks.Submit {
		m.ids++
		h.Tasks = append(h.Tasks, farm.CopyTask{ID: m.ids, Work: p.Work})
	} else if len(tasks.Cancel) > 0 {
		m.decide(h)
	}
}

func (m *model) Run(tasks, files int) []it.Computed {
	m.farm.Now, m.files, m.computed = m.farm.Now.Add(10*time.Minute), files, nil
	for disk := range it.Disks {
		if !m.Killed[it.WorkerOf(disk)] {
			m.announce(disk)
		}
	}
	for i := range m.farm.Disks {
		d := &m.farm.Disks[i]
		d.Draining = m.drains[d.Name]
		d.WorkerRuns = d.Place == liarsPlace || !m.Killed[it.WorkerOf(it.DiskOf(d.Place.String()))]
	}
	for i := range m.datasets {
		h := &m.datasets[i]
		m.liar.announce(m, h)
		for k := range h.Tasks {
			h.Tasks[k].Running = h.Tasks[k].Running && m.reaches(h.Tasks[k].Target)
		}
		m.decide(h)
		for left := tasks; left > 0 && (m.try(h) || m.work(h) || m.sample(h) || m.verify(h)); left-- {
			m.decide(h)
		}
	}
	return m.computed
}

func (m *model) reaches(at farm.Location) bool {
	isReal := at.Disk != "" && at.Disk != liarsDisk
	return isReal && m.Reachable(it.DiskOf(at.Place)) && m.Secret[it.DiskOf(at.Place)] == at.Disk
}

func (m *model) sample(h *farm.Dataset) bool {
	i := slices.IndexFunc(h.Copies, func(c farm.Copy) bool { return c.Due && c.Complete && m.reaches(c.Location) })
	if i < 0 {
		return false
	}
	c := &h.Copies[i]
	c.Due, c.Verified, c.Failure, c.Wrong = false, new(m.farm.Now), "", nil
	for k, file := range m.at(c.Dir).Files[:c.Units*it.FilesPerUnit] {
		if file == it.Wrong {
			c.Verified, c.Failure, c.Wrong = nil, "wrong", append(c.Wrong, uint64(k))
		}
	}
	return true
}

func (m *model) Prove(id wire.NodeID) bool {
	h := m.of(id)
	defer m.decide(h)
	return h.Complete && m.reaches(h.Location) && m.prove(h, h.Location)
}

func (m *model) prove(h *farm.Dataset, at farm.Location) bool {
	f := m.at(at.Dir)
	if c := m.put(at, f); f.Count(it.Wrong) > f.Count(it.Good) {
		c.Verified, c.Preferred, c.Unprovable, c.Failure = nil, false, true, "no proof"
		return false
	}
	for i := range h.Copies {
		h.Copies[i].Preferred = h.Copies[i].Location == at
	}
	m.put(at, f).HasProved = true
	h.FullUnits = max(h.FullUnits, f.Units)
	return true
}

// try makes one trial proof, and reports whether there was one.
func (m *model) try(h *farm.Dataset) bool {
	for i, t := range h.Tasks {
		backsOff := slices.ContainsFunc(h.Copies, func(c farm.Copy) bool {
			return c.Location == t.Target && c.Unprovable
		})
		if t.Kind == contract.PostProve && m.reaches(t.Target) && !backsOff {
			m.prove(h, t.Target)
			h.Tasks = slices.Delete(h.Tasks, i, i+1)
			return true
		}
	}
	return false
}

// work continues the identity's task, and reports whether that has ended.
func (m *model) work(h *farm.Dataset) bool {
	i := slices.IndexFunc(h.Tasks, func(t farm.CopyTask) bool { return t.Kind != contract.PostProve })
	if i < 0 || !m.take(h, &h.Tasks[i]) {
		return false
	}
	t := &h.Tasks[i]
	if m.compare(h, t) {
		h.Tasks = slices.Delete(h.Tasks, i, i+1)
		return true
	}
	if m.at(t.Target.Dir) == nil {
		m.ids++
		name := fmt.Sprint(h.Node, "-", 1000+m.ids)
		f := it.Folder{Disk: it.DiskOf(t.Target.Place), Name: name, Node: h.Node, Units: t.Units}
		m.folders, t.Target.Dir = append(m.folders, f), dirOf(&f)
	}
	f := m.at(t.Target.Dir)
	if t.Running = !m.fill(t, f); t.Running {
		m.put(t.Target, f)
		return false
	}
	m.written[t.Target.Dir]++
	c := m.put(t.Target, f)
	c.Failure, c.Wrong, c.Unprovable = "", nil, false
	if t.Kind == contract.PostInit {
		h.FullUnits, c.Preferred = max(h.FullUnits, t.Units), h.Complete && h.Location == t.Target
	}
	h.Tasks = slices.Delete(h.Tasks, i, i+1)
	return true
}

func (m *model) take(h *farm.Dataset, t *farm.CopyTask) bool {
	mayRun := h.UnavailableReason == ""
	if m.drains[h.Disk] || h.Disk != "" && h.MoveTo != "" {
		mayRun = t.Source.Disk != "" || h.MayCompute
	}
	if t.Kind == contract.PostInit && (t.Units == 0 || !mayRun) {
		return false
	}
	if source := m.at(t.Source.Dir); source != nil && !m.Reachable(source.Disk) {
		t.Running = false
		return false
	}
	if t.Target.Disk == "" {
		request := farm.Request{Units: t.Units, At: h.Location, MoveTo: h.MoveTo, SourceDisk: t.Source.Disk}
		state := &farm.State{Disks: m.farm.Disks, Now: m.farm.Now, Unit: it.Unit, Requests: []farm.Request{request}}
		to := farm.Place(state).Placements[0]
		if !to.HasDisk() || !m.reaches(to.Location()) {
			return false
		}
		t.Target = to.Location()
		h.PlacedOn = contract.ParsePlace(to.Place).Worker
		if h.Disk == "" {
			h.Location = t.Target
		}
	}
	return m.reaches(t.Target)
}

// fill writes the files of an initialization or a repair, and reports whether all are there.
func (m *model) fill(t *farm.CopyTask, f *it.Folder) bool {
	units, from := cmp.Or(t.Units, f.Units), m.at(t.Source.Dir)
	if t.Kind == contract.PostInit && (units != f.Units || t.Deletable > 0 || f.Beyond(units) == 0) {
		clear(f.Files[units*it.FilesPerUnit:])
		f.Growing = units
	}
	for k, file := range f.Files[:units*it.FilesPerUnit] {
		switch {
		case file == it.Good, file == it.Wrong && t.Kind == contract.PostInit:
			continue
		case file == it.Absent && m.Full[f.Disk]:
			return false
		case from != nil && from.Files[k] == it.Good && m.Reachable(from.Disk):
		case m.files == 0:
			return false
		default:
			m.files--
			m.computed = append(m.computed, it.Computed{Worker: it.WorkerOf(f.Disk), File: k, Node: f.Node})
		}
		f.Files[k] = it.Good
	}
	f.Units = units
	if f.Growing == units {
		f.Growing = 0
	}
	return true
}
