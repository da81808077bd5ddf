package console

import (
	"fmt"
	"testing"

	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// No activation writes the audit of this farm, so an action that begins fails.
func TestConsole_Forms(t *testing.T) {
	needs.Suite(t)
	f := farmWithDisks(t, 160, 10, 12)
	b := newBrowser(t, f.url)
	b.signIn(farmToken)

	b.run(t, "a confirmation is bound to its preview", func(b *browser) {
		const resize = `UPDATE activation.disks SET capacity = $1, status = status || '{"listed": true}'
			WHERE name = 'server10:d12'`
		f.exec(resize, int64(300e9))
		b.enter("fill-disk", "disk", "server10:d12", "units", "4")
		b.submit("#preview", "#result", "1 identity of 4 units will be created")
		f.exec(resize, int64(900e9))
		b.submit("#confirm", "#outdated", "Nothing was done")
		b.shows("#result", "3 identities of 4 units will be created")
		b.submit("#confirm", "#failure", "could not write the audit log")
	})
	b.run(t, "zero is no default", func(b *browser) {
		b.enter("fill-disk", "disk", "server10:d12", "units", "4", "count", "0")
		b.submit("#preview", "#failure", "expected at least 1")
		b.shows("#units-help", "of 64 GiB each")
	})
	b.run(t, "initializing warns of a disk that is only away", func(b *browser) {
		id := f.bytes("SELECT node_id FROM activation.post_data WHERE disk = 'server2:d3' LIMIT 1")
		b.open(fmt.Sprintf("/actions/initialize?identity=%x", id))
		b.until(`!document.getElementById("confirm")`)
		b.submit("#preview", "#result.warn", "will be computed again on another disk")
	})
	b.run(t, "a move needs a target", func(b *browser) {
		b.enter("move", "identity", "rack1-0001", "to", " ")
		b.submit("#confirm", "#failure", "expected a storage worker")
	})
	b.run(t, "a dead disk has a button, and its successor another page", func(b *browser) {
		b.open("/disk?place=server2:d3")
		b.follow("#remedy a")
		b.until(`disk.value === "server2:d3" && location.pathname === "/actions/replace-disk"`)

		f.exec(`UPDATE activation.disks SET present = false WHERE name = 'server2:d3';
			INSERT INTO activation.disks (name, place, worker, capacity, status)
			VALUES ('successor', 'server2:d3', 'worker-server2', 14e12, '{"path": "/srv/d3"}')`)
		f.refresh()
		b.open("/disk?place=server2:d3")
		b.shows(".disk", "empty")
		b.follow(".title p a[href^='/disk']")
		b.shows(".disk", "unavailable")
		b.follow("a[href^='/actions/forget-disk']")
		b.until(`disk.value.startsWith("server2:d3@")`)
	})
	b.run(t, "a form keeps its object across a sign-in", func(b *browser) {
		b.open("/identities/rack1-0001")
		b.follow("a[href^='/actions/coinbase']")
		b.change("coinbase", f.coinbase)
		_, err := chromedp.Call(b.ctx, network.ClearBrowserCookies, struct{}{})
		require.NoError(b.tb, err)
		b.follow("#confirm")
		b.follow("#elevate")
		b.change("token", farmToken)
		b.follow("#confirm")
		b.until(`identity.value === "rack1-0001.key"`)
	})
}
