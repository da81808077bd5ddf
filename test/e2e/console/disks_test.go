package console

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// unhurriedFarm has long epochs, so that the proofs for ATXs leave the cores to the moves.
var unhurriedFarm = map[string]any{
	"main":     map[string]any{"layer-duration": "30s", "layers-per-epoch": 16},
	"poet":     map[string]any{"phase-shift": "400s", "cycle-gap": "390s"},
	"post":     map[string]any{"post-min-numunits": 1},
	"smeshing": map[string]any{"smeshing-opts": map[string]any{"smeshing-opts-scrypt": map[string]any{"n": 2}}},
}

// barn is a storage worker with the name barn, which an operator manages in the console.
type barn struct {
	*watched
	t      *testing.T
	worker *harness.Node
	// dirs has the directory of each disk. The disk "memory" is on another device than the other two.
	dirs map[string]string
}

func newBarn(t *testing.T) *barn {
	needs.Suite(t)
	inMemory, err := os.MkdirTemp("/dev/shm", "smeshery")
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, os.RemoveAll(inMemory)) })
	b := &barn{t: t, dirs: map[string]string{"first": t.TempDir(), "memory": inMemory, "last": t.TempDir()}}
	b.watched = watch(t, "--config", harness.ConfigFile(t, unhurriedFarm),
		"--worker-listener", porttest.Reserve(t), "--copy-listener", "127.0.0.1:0")
	token, err := os.ReadFile(filepath.Join(b.node.Dir, "private-api.token"))
	require.NoError(t, err)
	b.signIn(string(token))
	b.invite()
	b.addDisks()
	return b
}

// Each form for disks and workers is used in the browser, first as a dry run.
func TestConsole_Farm(t *testing.T) {
	b := newBarn(t)
	b.fill()
	b.move()
	b.prune()
	b.replace()
	b.forget()
	b.drain()
	b.revoke()
}

// The node must keep the good copy, and say so.
func TestConsole_PruneFailsIfTheNewCopyIsDamaged(t *testing.T) {
	b := newBarn(t)
	b.fill()
	b.move()
	files, err := filepath.Glob(filepath.Join(b.dirs["memory"], "*", "postdata_0.bin"))
	require.NoError(t, err)
	labels, err := os.ReadFile(files[0])
	require.NoError(t, err)
	labels[len(labels)/2] ^= 1
	require.NoError(t, os.WriteFile(files[0], labels, 0o600))

	b.enter("prune", "disk", "barn:first")
	b.preview("1 unused copy")
	b.confirm("Verify and delete 1 unused copy")
	b.shows("#outcome", "Failed: Verify and delete")
	b.shows("#audit tbody tr", "was kept")
	require.Regexp(t, `Verify and delete.*was kept`, harness.Stdout(t, "node", "audit", "-o", "wide", "-d", b.node.Dir))
	b.awaitLabels("first", 2)
}

// enter opens a form, and fills it in with names and values.
func (b *browser) enter(action string, fields ...string) {
	b.tb.Helper()
	b.open("/actions/" + action)
	b.change(fields...)
}

func (b *browser) change(fields ...string) {
	b.tb.Helper()
	for f := range slices.Chunk(fields, 2) {
		b.eval(fmt.Sprintf(`document.getElementById(%q).value = %q`, f[0], f[1]))
	}
}

// submit presses a button of the form, and requires a text in the answer.
func (b *browser) submit(button, answer, text string) {
	b.tb.Helper()
	b.follow(button)
	shown := b.eval(fmt.Sprintf(`document.querySelector(%q)?.innerText ?? ""`, answer))
	require.Contains(b.tb, shown, text, b.eval(`main.innerText`))
	b.check("")
}

// onlyPreviews presses a button that must lead to a preview. Nothing is done without an entry in the audit.
func (b *barn) onlyPreviews(button, effect string) {
	b.tb.Helper()
	before := b.audited()
	b.submit(button, "#result", effect)
	b.shows("#result", "nothing was changed")
	require.Equal(b.tb, before, b.audited())
}

func (b *barn) audited() int {
	audit, err := pb.NewActionServiceClient(b.node.Operator()).ListActions(b.tb.Context(), new(pb.ListActionsRequest))
	require.NoError(b.tb, err)
	return len(audit.Actions)
}

func (b *barn) preview(effect string) { b.tb.Helper(); b.onlyPreviews("#preview", effect) }

func (b *barn) confirm(description string) {
	b.tb.Helper()
	b.submit("#confirm", "#outcome", description)
}

// complete confirms an action, and waits until its work is done.
func (b *barn) complete(description string) {
	b.tb.Helper()
	b.confirm(description)
	b.shows("#outcome", "Done: ")
}

// findsNothing confirms a form that would change nothing.
func (b *barn) findsNothing(button string) {
	b.tb.Helper()
	before := b.audited()
	b.submit(button, "#result", "Nothing to do")
	require.Equal(b.tb, before, b.audited())
}

// awaitLabels waits until a disk has the labels of some number of identities.
func (b *barn) awaitLabels(disk string, identities int) {
	b.tb.Helper()
	require.EventuallyWithT(b.tb, func(t *assert.CollectT) {
		files, err := filepath.Glob(filepath.Join(b.dirs[disk], "*", "postdata_0.*"))
		require.NoError(t, err)
		require.Len(t, files, identities)
	}, patience, 100*time.Millisecond, disk)
}

// awaitUse waits until some number of identities use complete data on a disk, and the console shows that.
func (b *barn) awaitUse(disk string, identities int) {
	b.tb.Helper()
	require.EventuallyWithT(b.tb, func(t *assert.CollectT) {
		on, err := b.api.ListIdentities(b.tb.Context(), &pb.ListIdentitiesRequest{Placement: "barn:" + disk})
		require.NoError(t, err)
		require.Len(t, on.Identities, identities)
		for _, identity := range on.Identities {
			require.True(t, identity.Storage.Complete, identity)
		}
	}, patience, 300*time.Millisecond, disk)
	b.open("/identities?placement=barn:" + disk)
	b.shows("#matches", fmt.Sprint(identities, " of "))
}

func (b *barn) invite() {
	t := b.t
	b.open("/farm")
	b.until(`!outages.innerText`)
	b.enter("invite-worker", "worker", "barn")
	b.submit("#confirm", "#command", "--token")
	args := strings.Fields(b.eval(`command.innerText`).(string))[1:]
	token := args[len(args)-1]
	b.do(chromedp.Reload()) // that must not withdraw the token
	b.until(`!window.result && worker.value === "barn"`)
	b.onlyPreviews("#confirm", "has an open invitation")
	b.open("/machine?name=barn")
	b.shows("#remedy", "has not joined yet")
	args = append(args, "--copy-listener", "127.0.0.1:0", "--metrics-listener", "127.0.0.1:0")
	args = append(args, "--allow-system-disk")
	for name, dir := range b.dirs {
		args = append(args, "--disk", name+"="+dir)
	}
	b.worker = harness.NewNode(t, filepath.Join(t.TempDir(), "worker"), args...)
	b.worker.Launch()
	b.open("/actions")
	b.shows("#audit", "Invite storage worker")
	require.NotContains(t, b.eval(`main.innerText`), token)
	b.open("/farm")
	b.shows("#machines", "barn")
	b.open("/machine?name=barn")
	b.shows("#workers", "running")
	b.enter("invite-worker", "worker", "barn")
	b.onlyPreviews("#confirm", "It will be locked out")
}

func (b *barn) addDisks() {
	b.enter("add-disk", "disk", "shed:first")
	b.submit("#preview", "#failure", "no storage worker is running")
	for name, dir := range b.dirs {
		b.enter("add-disk", "disk", "barn:"+name)
		b.preview(dir + " on the device")
		b.confirm("Add disk")
		b.open("/machine?name=barn")
		b.shows("#disks", "barn:"+name)
	}
}

func (b *barn) fill() {
	b.enter("fill-disk", "disk", "barn:first", "units", "1", "count", "3")
	b.preview("3 identities of 1 unit will be created")
	b.change("count", "2")
	b.onlyPreviews("#confirm", "2 identities of 1 unit will be created")
	b.complete("barn-first-0002.key")
	b.eval(`history.back(), true`)
	b.until(`disk.value === "barn:first"`)
	b.awaitUse("first", 2)
}

func (b *barn) move() {
	b.enter("move", "identity", "barn-first-0001", "to", "barn:memory", "rate", "fast")
	b.submit("#preview", "#failure", "expected a size such as 100MB")
	b.change("rate", "100MiB")
	b.preview("Identities to copy: 1;")
	b.complete("at up to 100 MiB per second")
	b.awaitUse("memory", 1)
	b.awaitLabels("first", 2)
}

func (b *barn) prune() {
	b.open("/copies")
	b.follow("#copies a[href^='/actions/prune']")
	b.until(`disk.value === "barn:first"`)
	b.until(`!document.getElementById("confirm")`)
	b.preview("1 unused copy")
	b.change("disk", "barn") // a confirmation is only for what its preview has listed
	b.onlyPreviews("#confirm", "1 unused copy")
	b.complete("Verify and delete 1 unused copy")
	b.awaitLabels("first", 1)
	b.enter("prune", "disk", "barn:first")
	b.findsNothing("#preview")
}

func (b *barn) replace() {
	b.enter("replace-disk", "disk", "barn:first")
	b.submit("#preview", "#failure", "is still mounted")
	b.change("to", "barn:memory")
	b.preview("Identities to copy: 1;")
	b.confirm("Replace disk")
	b.awaitUse("memory", 2)
}

func (b *barn) forget() {
	b.enter("forget-disk", "disk", "barn:memory")
	b.submit("#confirm", "#failure", "2 identities have their data")
	b.open("/machine?name=barn")
	b.shows("#disks", "is on the same physical device") // as the node's own data
	b.enter("drain", "disk", "barn:first", "keep-device", "yes")
	b.complete("Drain disk")
	b.shows("#audit tbody tr:nth-child(2)", "a later drain has another destination")
	b.open("/machine?name=barn")
	b.shows("#disks", "safe to remove")
	require.NoError(b.tb, os.Rename(b.dirs["first"], b.dirs["first"]+"-pulled"))
	b.shows("#disks", "there is no such directory")
	b.enter("forget-disk", "disk", "barn:first")
	b.preview("No files on it are changed")
	b.confirm("Forget disk")
	b.open("/machine?name=barn")
	b.until(`!disks.innerText.includes("barn:first")`)
}

func (b *barn) drain() {
	b.enter("drain", "disk", "barn:memory", "worker", "barn")
	b.submit("#confirm", "#failure", "because a disk is given")
	b.change("worker", "", "to", "barn:memory")
	b.submit("#preview", "#failure", "is itself being drained")
	b.change("to", "barn:last")
	b.preview("Identities to copy: 2;")
	require.NotRegexp(b.tb, `smeshery|--`, b.eval(`result.innerText`))
	b.confirm("Drain disk")
	b.awaitUse("last", 2)

	b.open("/disk?place=barn:memory")
	b.follow("a[href^='/actions/cancel-drain']")
	b.preview("The drain will be cancelled")
	b.confirm("Done: Cancel the drain")
	b.enter("cancel-drain", "disk", "barn:memory")
	b.findsNothing("#confirm")
	require.Contains(b.tb, harness.Stdout(b.t, "disk", "drain", "barn:memory", "--cancel", "-d", b.node.Dir),
		"nothing to do")

	// No disk on another device has room, because the only one is drained.
	b.enter("drain", "disk", "barn:memory")
	b.confirm("Drain disk")
	b.enter("drain", "disk", "barn:last")
	b.onlyPreviews("#confirm", "cannot finish until there is free space for 2 more identities")
	b.confirm("Started: Drain disk")
	b.follow("#outcome a")
	b.shows("h1", "barn:last")
	require.Contains(b.tb, harness.Stdout(b.t, "disk", "drain", "barn:last", "-d", b.node.Dir), "started: ")
	b.enter("cancel-drain", "disk", "barn:last")
	b.confirm("Cancel the drain")
	b.awaitTexts("#audit tr:nth-child(-n+3) .badge", "done cancelled cancelled")
}

func (b *barn) revoke() {
	b.enter("revoke-worker", "worker", "barn")
	b.onlyPreviews("#confirm", "2 identities have their data there")
	b.confirm("Revoke server")
	require.Eventually(b.tb, func() bool { return strings.Contains(b.worker.Output(), "revoked") },
		patience, 100*time.Millisecond)
	b.awaitLabels("last", 2)

	b.open("/farm")
	b.shows("#machines li:first-child .state", "revoked")
	b.follow("#machines li > a")
	require.NotContains(b.tb, b.eval(`main.innerText`), "Reboot")
	b.follow("#remedy a")
	b.confirm("Admit server")
	b.follow("#outcome a")
	b.shows("#remedy", "needs a new invitation")
	b.follow("#remedy a")
	b.submit("#confirm", "#command", "--token")
}

// The first two racks of the broken farm have lost their rewards, and the second rack's disk is gone.
func TestConsole_FarmIncomeAddsUp(t *testing.T) {
	needs.Suite(t)
	f := newFarm(t, storetest.URL(t, seedtest.Schemas()...), smallFarm)
	f.load("farm_broken.sql", "{name}", longName, "{error}", longError)
	f.refresh()
	b := newBrowser(t, f.url)
	b.open("/")
	node := b.incomeIn(30)
	for _, links := range []string{"#machines .cell", "#machines li:has(.cell) > a"} {
		b.open("/farm")
		paths := b.eval(fmt.Sprintf(`[...document.querySelectorAll(%q)].map(a => a.pathname + a.search)`, links))
		require.Len(t, paths, 8)
		var sum shownIncome
		for _, path := range paths.([]any) {
			b.open(path.(string))
			b.shows(".tiles", "Income in epoch 30")
			sum.paid += b.earned("paid")
			sum.open += b.earned("still expected")
			sum.lost += b.earned("lost")
		}
		expected := []float64{node.paid, node.open, node.lost}
		require.NotContains(t, expected, 0.0)
		require.InDeltaSlice(t, expected, []float64{sum.paid, sum.open, sum.lost}, 0.008, "each is rounded down")
	}
	b.open("/machine?name=rack2")
	require.Positive(t, b.earned("lost"))
	b.open("/machine?name=rack3")
	require.Zero(t, b.earned("lost"))
}

// earned returns a part of the income of the disk or the machine on the page, in SMH.
func (b *browser) earned(part string) float64 {
	const amount = `Number(document.querySelector(".earned").innerText.match(/([\d.]+) SMH %s/)?.[1] ?? 0)`
	return b.eval(fmt.Sprintf(amount, part)).(float64)
}
