package console

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

// watched is a whole node in one process, whose console is open.
type watched struct {
	*browser
	node *harness.Node
	api  pb.NodeServiceClient
}

// watch starts a standalone network. args are flags.
func watch(t *testing.T, args ...string) *watched {
	listener := porttest.Reserve(t)
	node := harness.NewStandalone(t, append(args, "--console-listener", listener)...)
	node.Start()
	return &watched{newBrowser(t, "http://"+listener), node, pb.NewNodeServiceClient(node.Operator())}
}

const relaxedPerEpoch = 4

// relaxed gives proposals and hare more time than harness.Quick, because the browser shares the cores.
var relaxed = map[string]any{
	"main": map[string]any{
		"layer-duration": "8s", "layers-per-epoch": relaxedPerEpoch, "atx-grade-delay": "3s",
		"tick-size": 1, // hare needs more weight than it has seats
	},
	"poet":   harness.Crowded["poet"],
	"hare3":  map[string]any{"preround-delay": "3s", "round-duration": "450ms"},
	"beacon": harness.Quick["beacon"],
}

// One file of labels is deleted. For the pictures, the node first earns for an epoch, and then misses an ATX.
func TestConsole_ShowsADeletedFile(t *testing.T) {
	needs.Suite(t)
	w := watch(t, "--config", harness.ConfigFile(t, relaxed), "--identities", "3")
	w.open("/")
	w.shows(".states", "waiting for PoET")
	w.awaitEpochForPicture(3)
	w.shows("h1", "All is well")

	all, err := w.api.ListIdentities(t.Context(), new(pb.ListIdentitiesRequest))
	require.NoError(t, err)
	victim := all.Identities[0]
	w.photographHealthyNode(victim.Id)
	require.NoError(t, os.Remove(filepath.Join(victim.Storage.Directory, "postdata_0.bin")))
	w.until(`document.querySelector("#problems a[href='/runbook#postdataunavailable']")`)
	w.awaitEpochForPicture(5)
	w.shows("#problems", victim.Name)
	w.eval(`document.querySelector("#problems details").open = true`)
	w.photograph("fault", firstScreen)

	w.open("/identities")
	w.shows("#i"+victim.Id+" .badge.bad", "PoST data unavailable")
	w.shows("#i"+victim.Id, "postdata_0.bin")
	w.photograph("fault-identities", firstScreen)
}

// photographHealthyNode begins and ends on the overview.
func (w *watched) photographHealthyNode(identity string) {
	w.photograph("overview", wholePage)
	for _, p := range []consolePage{
		{"identities", "/identities", "local.key"},
		{"identity", "/identities/" + identity, identity},
		{"wallet", "/wallet", "SMH"},
	} {
		w.open(p.path)
		w.shows("main", p.text)
		w.photograph(p.name, wholePage)
	}
	w.open("/")
}

// awaitEpochForPicture waits until the overview shows the middle of an epoch, but only if pictures are taken.
func (w *watched) awaitEpochForPicture(epoch int) {
	if *screenshots == "" {
		return
	}
	for next := range epoch + 1 { // one wait for all epochs would take longer than the browser's patience
		middle := next*relaxedPerEpoch + relaxedPerEpoch/2
		w.until(fmt.Sprintf(`layer.innerText.split(" ")[1] >= %d`, middle))
	}
}

// photograph is inspect for a page with real data. The picture shows no temporary directory of the test.
func (w *watched) photograph(name string, maxHeight float64) {
	w.check(name)
	if *screenshots == "" {
		return
	}
	w.eval(fmt.Sprintf(`view.dataset.still = "", connect();
		for (let texts = document.createTreeWalker(view, NodeFilter.SHOW_TEXT), text; text = texts.nextNode();) {
			text.data = text.data.replaceAll(%q, "DATA_DIR");
		}; true`, w.node.Dir))
	w.capture(filepath.Join(*screenshots, name+".png"), maxHeight)
	w.eval(`delete view.dataset.still, connect(), true`)
}
