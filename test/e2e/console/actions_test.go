package console

import (
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// operated is a node with a process for each service, so that each has only its own permissions.
type operated struct {
	*harness.Split
	t       *testing.T
	b       *browser
	private string
}

// Each kind of action is done in the browser. Nothing here waits for consensus.
func TestConsole_Actions(t *testing.T) {
	needs.Suite(t)
	listener, private := porttest.Reserve(t), porttest.Reserve(t)
	s := harness.StartSplit(t, []string{"local.key", "b.key"},
		"--lease-ttl", "10s", "--post-init-keys", "local.key,b.key",
		"--console-listener", listener, "--grpc-private-listener", private)
	o := &operated{Split: s, t: t, private: private}
	o.prints("100%", "identity", "list", "b.key")
	o.b = newBrowser(t, "http://"+listener)
	o.signIn()
	o.addIdentities()
	o.changeCoinbases()
	o.repairData()
	o.setLogLevel()
	o.stopAndStart()
	o.suspendService()
	s.Stop()
	o.b.until(`!offline.hidden`)
}

func (o *operated) node(args ...string) (string, error) {
	out, err := harness.Command(o.t, append(args, "--api", o.private, "--data-dir", o.Dir)...).CombinedOutput()
	return string(out), err
}

// prints repeats a command until its output has a text.
func (o *operated) prints(text string, args ...string) {
	o.t.Helper()
	require.EventuallyWithT(o.t, func(t *assert.CollectT) {
		out, _ := o.node(args...)
		require.Contains(t, out, text)
	}, patience, 300*time.Millisecond)
}

// submit fills in a form with names and values, and confirms it.
func (o *operated) submit(action string, fields ...string) {
	o.t.Helper()
	o.b.open("/actions/" + action)
	o.b.shows("#action", "What this will do")
	for f := range slices.Chunk(fields, 2) {
		o.b.eval(fmt.Sprintf(`document.getElementById(%q).value = %q`, f[0], f[1]))
	}
	o.b.inspect("")
	o.previewAndConfirm()
	// The heartbeats of activations expire on a busy machine.
	for end := time.Now().Add(patience); time.Now().Before(end) &&
		o.b.eval(`/no activation/i.test(window.failure?.innerText)`) == true; {
		o.previewAndConfirm()
	}
}

// previewAndConfirm requests a preview only from a form that offers nothing else. It stops if that fails.
func (o *operated) previewAndConfirm() {
	o.t.Helper()
	const canConfirm = `!!document.getElementById("confirm")`
	if o.b.eval(canConfirm) == false {
		o.b.follow("#preview")
	}
	if o.b.eval(canConfirm) == true {
		o.b.follow("#confirm")
	}
}

func (o *operated) signIn() {
	token, err := os.ReadFile(filepath.Join(o.Dir, "private-api.token"))
	require.NoError(o.t, err)
	o.b.open("/actions/add-identities")
	o.b.follow("#elevate")
	o.b.shows("#help", o.Dir)
	o.b.inspect("login")
	o.b.eval(fmt.Sprintf(`token.value = %q`, token))
	o.b.follow("#confirm")
	o.b.shows("h1", "Add identities")
	o.b.until(`window.preview && !document.getElementById("confirm")`)
	o.b.inspect("action")
}

func (o *operated) addIdentities() {
	o.submit("add-identities", "count", "many", "prefix", "rack")
	o.b.shows("#failure", `is "many", expected a number`)
	o.b.until(`document.getElementById("prefix").value === "rack"`)
	o.submit("add-identities", "count", "1", "prefix", "rack")
	o.b.shows("#outcome", "Done: Add identities rack-0001.key")
	require.FileExists(o.t, filepath.Join(o.Dir, "identities", "rack-0001.key"))
	o.prints("100%", "identity", "list", "rack-0001")

	o.prints("will be created, rack-0002.key", "identity", "create", "--prefix", "rack", "--dry-run")
	o.prints("created rack-0002.key", "identity", "create", "--prefix", "rack")
	o.prints("waiting for PoST data", "identity", "list", "rack-0002")
	o.submit("initialize", "identity", "rack-0002", "units", "2")
	o.b.shows("#outcome", "Done: Initialize the PoST data of rack-0002.key")
	o.b.open("/identities/rack-0002")
	o.b.shows("#data", "100%")
	o.b.shows("#data", "initializing")
}

func (o *operated) changeCoinbases() {
	all, own := address.Text("standalone", wire.Address{4: 0x5e, 12: 0xa7, 23: 1}),
		address.Text("standalone", wire.Address{4: 0x91, 14: 0x3c, 23: 2})
	o.submit("coinbase", "coinbase", all)
	o.b.shows("#outcome", all)
	o.prints("done: ", "reward", "set-coinbase", own, "rack-0001")
	o.prints(own, "identity", "info", "rack-0001")
	o.prints(all, "identity", "info", "rack-0002")
	o.prints(own, "reward", "summary")

	// The form shows the identity's own coinbase, so confirming it untouched keeps that.
	o.b.open("/actions/coinbase?identity=rack-0001")
	o.b.follow("#confirm")
	o.b.shows("#outcome", "to "+own)
}

// repairData finds a wrong label, and has its file made again.
func (o *operated) repairData() {
	o.b.open("/identities/rack-0001")
	o.b.until(`/Proving\s+rack-0001.key\s+done/.test(tasks.innerText)`)
	file := filepath.Join(o.b.eval(`document.querySelector("#data .id").innerText.split(":").pop()`).(string),
		"postdata_0.bin")
	o.submit("initialize", "identity", "rack-0001")
	o.b.shows("#failure", "it is complete")
	o.prints("it is complete", "node", "audit")

	labels, err := os.OpenFile(file, os.O_WRONLY, 0)
	require.NoError(o.t, err)
	_, err = labels.WriteAt([]byte("a label is wrong"), 5*16)
	require.NoError(o.t, errors.Join(err, labels.Close()))
	o.submit("check-data", "identity", "rack-0001")
	o.b.shows("#outcome", "Failed: Check 100%")
	o.b.open("/identities/rack-0001")
	o.b.shows("#tasks", hex.EncodeToString([]byte("a label is wrong")))

	require.NoError(o.t, os.Remove(file))
	o.b.open("/")
	o.b.shows("#problems", "cannot be used")
	o.prints("started: ", "identity", "initialize", "rack-0001")
	o.b.open("/identities/rack-0001")
	o.b.until(`/Initialization\s+rack-0001.key\s+done/.test(tasks.innerText)`)
	o.prints("started: ", "identity", "check-data", "rack-0001", "--percent", "100")
	o.b.until(`/Data check\s+rack-0001.key\s+done/.test(tasks.innerText)`)
	o.prints("[CPU]", "worker", "tasks")
	o.b.open("/actions")
	o.b.awaitTexts("#audit tr:nth-child(-n+3) .badge", "done done failed")
}

func (o *operated) setLogLevel() {
	o.submit("log-level", "module", "hare", "level", "error")
	o.b.shows("#outcome", "Set the log level of hare to error")
	for _, name := range harness.Replicas {
		require.Eventually(o.t, func() bool {
			return strings.Contains(o.LogOf(name), "log level changed")
		}, patience, 50*time.Millisecond, name)
	}
}

func (o *operated) stopAndStart() {
	o.submit("stop")
	o.b.shows("#outcome", "Stop smeshing")
	o.prints("Smeshing is stopped", "status")
	o.prints("stopped", "identity", "list")
	_, err := o.node("status")
	require.EqualError(o.t, err, "exit status 1")
	o.submit("start")
	o.b.shows("#outcome", "Start smeshing")
	o.prints("identities: 0", "identity", "list", "--state", "stopped")
	o.b.shows("#audit", "operator (API, 127.0.0.1)")
	o.prints("operator (console, 127.0.0.1)", "node", "audit")
	o.b.inspect("actions")
}

func (o *operated) suspendService() {
	o.b.open("/")
	resume := o.Freeze("gossip")
	o.b.shows("#outages", "gossip is unavailable since")
	o.b.until(fmt.Sprintf(`layer.innerText !== %q`, o.b.eval(`layer.innerText`)))
	o.b.inspect("outage")
	resume()
	o.b.until(`!outages.innerText.includes("gossip")`)
}
