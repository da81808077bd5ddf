package console

import (
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
)

func TestConsole_Pages(t *testing.T) {
	needs.Suite(t)
	size := farmSize{perRack: fullRack, epochs: 2, rewardsEach: 2}
	f := newFarm(t, storetest.URL(t, seedtest.Schemas()...), size)
	b := newBrowser(t, f.url)
	b.checkOverview(f)
	for _, p := range append(f.pages()[1:], consolePage{"not-found", "/identity/7", "no page at this address"}) {
		b.open(p.path)
		b.shows("main", p.text)
		b.inspect(p.name)
		b.phone()
		b.inspect("")
		b.desktop()
	}
	b.checkList()
	b.checkSearch(f)
	b.checkBalanceOnPhone()
	b.checkMarkup(f)
}

func (b *browser) setTimeZone() {
	_, err := chromedp.Call(b.ctx, emulation.SetTimezoneOverride,
		emulation.SetTimezoneOverrideParams{TimezoneID: "Asia/Kolkata"})
	require.NoError(b.tb, err)
}

// checkOverview has things go wrong while the page is open.
func (b *browser) checkOverview(f *farm) {
	b.setTimeZone()
	b.open("/")
	b.shows("h1", "All is well")
	b.shows(".countdown", "ATX due")
	b.shows(".countdown", "layer 123,840")
	closes, err := time.Parse(time.RFC3339, b.eval(`document.querySelector(".countdown time").dateTime`).(string))
	require.NoError(b.tb, err)
	b.shows(".countdown", closes.Add(5*time.Hour+30*time.Minute).Format("15:04"))
	b.until(`chart.plot.data[1].at(-1) > 0`)
	b.until(`(chart.setAttribute("series", "[[0,1,2],[0,0,5]]"), chart.plot.scales.x.max < 3)`) // no future epochs
	b.open("/")
	b.until(`chart.plot.data[0].length > 3`)
	b.checkIncome()
	b.inspect("overview")

	b.press("#theme", kb.Enter)
	b.until(`getComputedStyle(document.body).backgroundColor === "rgb(13, 16, 23)"`)
	b.press("#layer", "")
	f.load("farm_trouble.sql")
	f.refresh()
	b.shows("h1", "3 problems need attention")
	b.shows("#verdict", "3 problems")
	b.shows("#problems > li:nth-child(1)", "The data is then used again")
	b.shows("#problems > li:nth-child(2)", "Proofs will not be ready in time")
	b.shows("#problems > li:nth-child(3)", "spare was last seen")
	require.Equal(b.tb, "layer", b.eval(`document.activeElement.id`), "an update retains the focus")
	b.until(`(document.activeElement.blur(), chart.shadowRoot.querySelector("canvas"))`)
	b.inspect("overview-dark")
	b.press("#theme", kb.Enter)
	b.phone()
	b.open("/")
	b.inspect("overview-phone")
	b.desktop()
	b.follow("#problems .links a")
	b.shows("h1", "rack1-0007.key")
}

// checkIncome compares the amounts of the overview with each other.
func (b *browser) checkIncome() {
	const passedShare = float64(farmLayer%4032) / 4032
	present := b.incomeIn(30)
	wholeEpoch := present.paid / passedShare
	require.InEpsilon(b.tb, wholeEpoch, present.paid+present.open, 0.05, "the current epoch")
	require.InEpsilon(b.tb, wholeEpoch, b.incomeIn(31).open, 0.05, "the next epoch")
}

// shownIncome has the amounts of an epoch in SMH.
type shownIncome struct{ paid, open, lost float64 }

// incomeIn reads a row of the page's table of the income, which must add up.
func (b *browser) incomeIn(epoch int) shownIncome {
	// The causes of a loss have a row of their own, which has no cells with numbers.
	cells := b.eval(fmt.Sprintf(`[...[...document.querySelectorAll("#income tr:has(td.number)")]
		.find(row => parseInt(row.innerText) === %d).querySelectorAll(".number")]
		.map(cell => parseFloat(cell.innerText.replaceAll(",", "")) || 0)`, epoch)).([]any)
	shown := shownIncome{paid: cells[0].(float64), open: cells[1].(float64), lost: cells[2].(float64)}
	require.InDelta(b.tb, cells[3], shown.paid+shown.open+shown.lost, 1e-6)
	return shown
}

// columnOfAllPages returns the texts of a selector in a list, and follows Next to its end.
func (b *browser) columnOfAllPages(path, selector string) (texts []string) {
	for b.open(path); ; b.follow("a[rel=next]") {
		shown := b.eval(fmt.Sprintf(`[...rows.querySelectorAll(%q)].map(e => e.innerText)`, selector))
		for _, text := range shown.([]any) {
			texts = append(texts, text.(string))
		}
		if b.eval(`!document.querySelector("a[rel=next]")`) == true {
			return texts
		}
	}
}

// checkList pages through, filters and sorts 10,000 identities.
func (b *browser) checkList() {
	const first = "#rows tbody tr"
	var expected []string
	for n := range 99 {
		expected = append(expected, fmt.Sprintf("rack2-%04d.key", n+1))
	}
	require.Equal(b.tb, expected, b.columnOfAllPages("/identities?q=rack2-00", "td:first-child a"))
	b.shows("#matches", "rows 51–99")
	b.until(`rows.scrollHeight === rows.clientHeight`) // Next is below all rows

	var amounts []float64
	for _, cell := range b.columnOfAllPages("/identities?q=rack2-00&sort=reward", "td:nth-child(8)") {
		amount, _ := strconv.ParseFloat(strings.Fields(cell)[0], 64) // a dash is 0
		amounts = append(amounts, amount)
	}
	require.Less(b.tb, amounts[0], amounts[len(amounts)-1])
	require.IsNonDecreasing(b.tb, amounts)

	b.open("/identities")
	b.press("#filter input", "rack2-00")
	b.until(`document.getElementById("matches").innerText.startsWith("99 of 10,000")`)
	b.follow(".by-name a")
	b.shows(first, "rack2-0099.key")
	b.press("#filter select", "i")
	b.shows("#matches", "2 of 10,000")
	require.Equal(b.tb, "?q=rack2-00&state=initializing&sort=-name", b.eval(`location.search`))
	b.do(chromedp.Reload())
	b.shows(first, "rack2-0009.key")
	b.open("/identities?offset=2500")
	b.shows(first, "rack3-0001.key")
	b.press("#search", "rack4-0017"+kb.Enter)
	b.shows("h1", "rack4-0017.key")
}

// checkSearch searches for each kind of shortened id, as a table shows it.
func (b *browser) checkSearch(f *farm) {
	for path, link := range map[string]string{
		"/transactions": "/transactions/", "/atxs": "/atxs/", "/atxs?offset=20": "/accounts/",
		fmt.Sprint("/layers/", f.number("SELECT max(layer) FROM state.results")): "/blocks/",
	} {
		b.open(path)
		shown := b.eval(fmt.Sprintf(`(a => [a.innerText, a.pathname])(document.querySelector("a.id[href^='%s']"))`,
			link)).([]any)
		require.Contains(b.tb, shown[0], "…")
		b.open("/search?q=" + url.QueryEscape(shown[0].(string)))
		require.Equal(b.tb, shown[1], b.eval(`location.pathname`))
	}
	const withDigits = "SELECT id FROM farm WHERE encode(id, 'hex') ~ '^%s' ORDER BY n LIMIT 1"
	future := fmt.Sprintf("%x", f.bytes(fmt.Sprintf(withDigits, `9\d{5}`))[:3])
	b.open("/search?q=" + future)
	b.shows("#rows", future)
	past := fmt.Sprintf("%x", f.bytes(fmt.Sprintf(withDigits, `[1-9]\d{3}`))[:2])
	b.open("/search?q=" + past)
	b.shows("#found", "Layer")
	b.follow("#found a")
	b.shows("#rows", past)
}

func (b *browser) checkBalanceOnPhone() {
	b.phone()
	b.open("/wallet")
	b.until(`(table => table.scrollWidth <= table.parentElement.clientWidth)(document.querySelector(".coinbases"))`)
	b.desktop()
}

// checkMarkup sends markup and a forged event, in an update and in whole pages.
func (b *browser) checkMarkup(f *farm) {
	const markup = `"><img id=injected src=x onerror=alert(1)>`
	b.open("/identities?q=injected")
	f.exec("UPDATE activation.steps SET name = $1, message = $1 WHERE name = 'rack1-0001.key'",
		markup+"\r\revent: view\rdata: forged\r\r")
	f.exec("UPDATE activation.workers SET report = jsonb_set(report, '{devices, 0}', to_jsonb($1::text))", markup)
	f.refresh()
	b.shows("#rows", markup+" event: view data: forged")
	for _, path := range []string{
		"/", "/machine?name=rack1", "/layers/123744", "/search?q=x" + url.QueryEscape(markup),
	} {
		b.until(`!window.injected`)
		b.open(path)
		b.shows("main", markup)
	}
}
