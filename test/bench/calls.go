package bench

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/network"
)

const (
	// identitiesPerDisk is that of a 20 TB disk with identities of half a TiB.
	identitiesPerDisk = 40
	// settling is for how long after a start its CPU time is counted.
	settling = 15 * time.Second
)

// The commands and the pages that Calls times. The commands that change the farm come last.
var (
	timedPages = []string{
		"/", "/identities", "/identities/farm-0.key", "/work", "/farm", "/copies", "/wallet", "/layers", "/atxs",
		"/identities.csv",
	}
	timedCommands = []string{
		"status", "identity list", "identity list --json", "identity info farm-0.key", "disk list", "disk copies",
		"worker list", "worker tasks", "reward summary", "identity create", "identity create --count 100",
		"identity create --count 100 --json",
	}
)

// callTime is one row of the result of Calls.
type callTime struct {
	name string
	took time.Duration
}

// Calls times what users call, on one farm after the other. The networks stay before their genesis, so that no cycle
// gap competes with the calls. It returns a table of the farms that have finished.
func Calls(ctx context.Context, o FarmOptions) (table string, _ error) {
	var columns [][]callTime
	err := o.inTemporaryDir(func(dir string) error {
		for i, identities := range o.Identities {
			setup := farmSetup{
				program: smeshery, identities: identities, layer: o.Layer, disks: identities / identitiesPerDisk,
				// In a short epoch, rehearsals would leave the disks no idle time.
				layersPerEpoch: int(network.Testnet().LayersPerEpoch),
			}
			t := &trial{FarmOptions: &o, farmSetup: setup, dir: filepath.Join(dir, fmt.Sprint(i+1))}
			column, err := t.timeCalls(ctx)
			if err != nil {
				return fmt.Errorf("%s: %w", setup, err)
			}
			columns = append(columns, column)
		}
		return nil
	})
	return callsTable(o.Identities, columns), err
}

// callTimer collects the timings of a trial.
type callTimer struct {
	*trial
	timings []callTime
}

func (w *callTimer) add(name string, took time.Duration) {
	w.Progress("%s: %s: %s", w.farmSetup, name, durationText(took))
	w.timings = append(w.timings, callTime{name, took})
}

func (t *trial) timeCalls(ctx context.Context) (_ []callTime, err error) {
	ctx, t.fail = context.WithCancelCause(ctx)
	defer func() {
		if cause := context.Cause(ctx); cause != nil {
			err = cause
		}
		t.stop()
	}()
	if t.console, err = freeAddress(ctx); err != nil {
		return nil, err
	}
	w := &callTimer{trial: t}
	startHub := func(ctx context.Context) error { return t.startHub(ctx, 24*time.Hour) }
	for _, step := range []func(context.Context) error{
		startHub, t.mountDisks, t.createFarm, t.startWhole, w.awaitWorker, w.awaitNoTasks,
		w.restartNode, w.restartWorker, w.awaitNoTasks, w.idle, w.call,
	} {
		if err := step(ctx); err != nil {
			return nil, err
		}
	}
	return w.timings, nil
}

// mountDisks gives each disk a file system in memory. The node would otherwise plan for disks that share their space.
func (t *trial) mountDisks(ctx context.Context) error {
	for i := range max(t.disks, 1) {
		dir := t.diskOf(i)
		if err := os.Mkdir(dir, 0o755); err != nil {
			return err
		}
		if out, err := exec.CommandContext(ctx, "mount", "-t", "tmpfs", "disk", dir).CombinedOutput(); err != nil {
			return fmt.Errorf("mount a disk, which needs root: %w: %s", err, out)
		}
		t.stops = append(t.stops, func() {
			if err := exec.CommandContext(context.WithoutCancel(ctx), "umount", dir).Run(); err != nil {
				t.Progress("%s is still mounted: %v", dir, err)
			}
		})
	}
	return nil
}

func (w *callTimer) awaitWorker(ctx context.Context) error {
	return poll(ctx, func() (bool, error) { return w.prover.logged("post-worker ready") > 0, nil })
}

// awaitNoTasks waits for the initial proofs, the first sample of each copy, and the rehearsals that follow each start
// of a worker. Samples are too short to be seen as open tasks.
func (w *callTimer) awaitNoTasks(ctx context.Context) error {
	w.Progress("%s: waiting until the storage worker has no task", w.farmSetup)
	var events float64
	for lastEvent := time.Now(); time.Since(lastEvent) < patience; {
		if err := actor.Sleep(ctx, 2*contract.WorkerTimeout); err != nil { // the node counts its tasks that often
			return err
		}
		m := w.activations[0].metrics(ctx)
		if now := m.sum("activation_tasks_total"); now != events {
			events, lastEvent = now, time.Now()
		} else if len(m) > 0 && m.sum("activation_tasks_open") == 0 {
			return nil
		}
	}
	return errPatience
}

// restart replaces a process by a new one with the same arguments.
func (w *callTimer) restart(ctx context.Context, old *program) *program {
	old.stop()
	w.programs = slices.DeleteFunc(w.programs, func(p *program) bool { return p == old })
	p := w.spawn(ctx, old.Name, old.Path, old.Args...)
	p.admin = old.admin
	return p
}

func (w *callTimer) restartNode(ctx context.Context) error {
	node := w.restart(ctx, w.activations[0])
	w.activations[0] = node
	began := time.Now()
	if err := poll(ctx, func() (bool, error) { return node.ready(ctx), nil }); err != nil {
		return err
	}
	w.add("starting the node", time.Since(began))
	err := actor.Sleep(ctx, settling)
	w.add("its CPU time, until 15 s later", w.readTimes().node)
	return err
}

func (w *callTimer) restartWorker(ctx context.Context) error {
	before := w.readTimes()
	w.prover = w.restart(ctx, w.prover)
	began := time.Now()
	err := w.awaitWorker(ctx)
	w.add("restarting the storage worker", time.Since(began))
	w.add("CPU time of Postgres for that", w.readTimes().postgres-before.postgres)
	return err
}

func (w *callTimer) idle(ctx context.Context) error {
	if err := actor.Sleep(ctx, settling); err != nil {
		return err
	}
	before := w.readTimes()
	err := actor.Sleep(ctx, w.layer)
	after := w.readTimes()
	used := after.since(before)
	w.add("CPU time of the idle node in "+w.layer.String(), used.node)
	w.add("CPU time of the idle storage worker in "+w.layer.String(), used.prover)
	return err
}

func (w *callTimer) call(ctx context.Context) error {
	for _, page := range timedPages {
		began := time.Now()
		if _, err := get(ctx, "http://"+w.console+page); err != nil {
			return err
		}
		w.add("console `"+page+"`", time.Since(began))
	}
	began := time.Now()
	if _, err := get(ctx, "http://"+w.activations[0].admin+"/metrics"); err != nil {
		return err
	}
	w.add("metrics endpoint", time.Since(began))
	for _, line := range timedCommands {
		began := time.Now()
		// The status exits with 1 if there is a problem, such as keys without a backup.
		out, err := w.command(ctx, append(strings.Fields(line), "--data-dir", w.in(nodeDir))...)
		if err != nil && (line != "status" || out == "") {
			return err
		}
		w.add("`"+line+"`", time.Since(began))
	}
	return nil
}

// callsTable returns a column for each farm in Markdown, and the ratio of the last one to the first.
func callsTable(identities []int, columns [][]callTime) string {
	if len(columns) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString("| identities |")
	for _, count := range identities[:len(columns)] {
		fmt.Fprintf(&b, " %s |", countText(count))
	}
	fmt.Fprintf(&b, " ratio |\n%s|\n", strings.Repeat("|---", len(columns)+2))
	for row, first := range columns[0] {
		fmt.Fprintf(&b, "| %s |", first.name)
		for _, column := range columns {
			fmt.Fprintf(&b, " %s |", durationText(column[row].took))
		}
		fmt.Fprintf(&b, " %.1f |\n", columns[len(columns)-1][row].took.Seconds()/first.took.Seconds())
	}
	return b.String()
}
