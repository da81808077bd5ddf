package console

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
)

// farmWithDisks returns the farm of testdata/farm_disks.sql.
func farmWithDisks(t *testing.T, identities, machines, disksEach int) *farm {
	size := farmSize{perRack: identities / 8, epochs: 3, rewardsEach: 2}
	f := newFarm(t, storetest.URL(t, seedtest.Schemas()...), size)
	f.load("farm_disks.sql", "{machines}", fmt.Sprint(machines), "{disks}", fmt.Sprint(disksEach))
	return f
}

// awaitTexts waits until the elements of a selector have some texts, which are joined by spaces.
func (b *browser) awaitTexts(selector, texts string) {
	b.tb.Helper()
	b.until(fmt.Sprintf(`[...document.querySelectorAll(%q)].map(e => e.textContent).join(" ") === %q`, selector, texts))
}

func TestConsole_120DisksFitOnAScreen(t *testing.T) {
	needs.Suite(t)
	f := farmWithDisks(t, 1920, 10, 12)
	b := newBrowser(t, f.url)
	b.do(chromedp.EmulateViewport(1366, 768))
	b.open("/farm")
	b.until(`machines.querySelectorAll(".cell").length === 120`)
	require.LessOrEqual(t, b.eval(`document.body.offsetHeight`), 768.0)
	b.shows("#capacity", "1.5 PiB")
	b.awaitTexts("#machines li > a",
		"server2 server7 server9 server1 server3 server4 server5 server6 server8 server10 gpu1 gpu2")
	b.awaitTexts("#machines li:first-child .cell", "✓d1 ✓d2 ×d3 ✓d4 ✓d5 ✓d6 ✓d7 ✓d8 ✓d9 ✓d10 ✓d11 ✓d12")
	b.shows("#machines li:first-child .state.bad", "1 unavailable")
	b.shows("#verdict", "problem")
	b.inspect("farm")

	b.follow("#machines .cell.bad")
	b.shows(".disk", "input/output error")
	b.shows(".disk", "ZL20014")
	b.shows(".residents", "rack2-0001.key")
	b.inspect("disk")
	b.signIn(farmToken)
	b.open("/search?q=server2:d3")
	b.follow("a[href^='/actions/replace-disk']")
	b.until(`disk.value === "server2:d3"`)

	b.open("/farm")
	f.exec("REVOKE USAGE ON SCHEMA activation FROM " + store.ReaderRole)
	b.shows("#legend", "120 unknown")
	b.until(`!document.querySelector("main .good")`)
}

func TestConsole_2000DisksStayUsable(t *testing.T) {
	needs.Suite(t)
	const fiveScreens = 5 * 900.0
	f := farmWithDisks(t, 10_000, 100, 20)
	b := newBrowser(t, f.url)
	b.open("/farm")
	b.until(`machines.querySelectorAll(".cell").length === 2000`)
	b.awaitTexts("#machines li:nth-child(-n+3) > a", "server2 server7 server9")
	b.follow("#legend a:has(.bad)")
	b.awaitTexts("#machines a", "server2 ×d3")
	b.follow("#legend a")
	b.press("#filter input", "zl21234")
	b.awaitTexts("#machines a", "server62 ✓d15")
	b.press("#search", "server62"+kb.Enter)
	b.shows("#disks", "server62:d20")

	for _, path := range []string{
		"/", "/farm", "/machine?name=server2", "/disk?place=server7:d2", "/identities", "/work", "/wallet", "/actions",
	} {
		b.open(path)
		b.check(path)
		assert.Less(t, b.eval(`document.body.offsetHeight`), fiveScreens, path)
	}
}
