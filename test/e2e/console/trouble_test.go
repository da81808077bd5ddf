package console

import (
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
)

var troubleScreenshots = flag.String("console-trouble", "",
	"directory for screenshots of all pages of a broken farm, on each screen")

const (
	longName  = "storage_shelf_07_of_the_northern_hall_enclosure_b_bay_23_WUH722222ALE6L4_2TG4K8YD"
	longError = "read the labels: open /mnt/" + longName +
		"/5f70bf18a086007016e948b04aed3b82103a36bea41755b6cddfaf10ace3c6ef/postdata_0.bin: no such file or directory"
	pageTemplates = "../../../services/api-gateway/internal/console/templates/pages"
)

// screens are those on which each text must be readable.
var screens = []struct {
	width, height int64
	theme         string
}{
	{1366, 768, "light"},
	{1336, 768, "dark"}, // the same beside two scroll bars, which take no room in a headless browser
	{390, 844, "dark"},
	{360, 740, "light"},
}

// A new page is covered as soon as another page links to it, and the test fails until then.
func TestConsole_InTrouble(t *testing.T) {
	needs.Suite(t)
	f := newFarm(t, storetest.URL(t, seedtest.Schemas()...), smallFarm)
	b := newBrowser(t, f.url)
	b.signIn(farmToken)
	b.run(t, "healthy", (*browser).checkNothingIsRed)
	b.run(t, "cut_texts_are_found", (*browser).checkCutTextsAreFound)

	f.load("farm_broken.sql", "{name}", longName, "{error}", longError)
	f.refresh()
	b.run(t, "identities", (*browser).checkTroubledIdentities)
	b.run(t, "states", (*browser).checkStatesAgree)
	b.run(t, "folds", (*browser).checkFoldsStayOpen)
	b.run(t, "proxy", (*browser).checkStreamResumesAfterProxyError)
	paths := []string{
		"/identities/rack1-0007", "/identities/rack1-0010", "/login", "/actions/start", "/search?q=x" + longName,
		"/machine?name=rack2", "/machine?name=" + longName, "/disk?place=rack2:/srv/" + longName,
		"/disk?place=rack5:/srv/post", "/search?q=1",
	}
	for _, p := range f.pages() {
		paths = append(paths, p.path)
	}
	paths = b.crawl(paths)
	b.setTimeZone()
	b.checkAll(t, "broken", paths)

	f.exec("REVOKE USAGE ON SCHEMA activation, consensus, state FROM " + store.ReaderRole)
	b.open("/")
	b.shows("#outages", "could not be read")
	b.checkAll(t, "without_postgres", paths)
}

// run runs a subtest in the same tab.
func (b *browser) run(t *testing.T, name string, test func(*browser)) {
	t.Run(name, func(t *testing.T) { test(&browser{t, b.ctx, b.base}) })
}

// pathWithID matches the address of one object among many. The names of forms are shorter than any id.
var pathWithID = regexp.MustCompile(`/(\d+|\w{32,})$`)

// kindOf returns the same name for all addresses that differ only in an id or in their query.
func kindOf(path string) string {
	path, _, _ = strings.Cut(path, "?")
	return "page" + strings.ReplaceAll(pathWithID.ReplaceAllString(path, "/one"), "/", "_")
}

// crawl adds to some paths one of each further kind to which their links lead. They must use all templates.
func (b *browser) crawl(paths []string) []string {
	unused, err := filepath.Glob(filepath.Join(pageTemplates, "*.html"))
	require.NoError(b.tb, err)
	require.NotEmpty(b.tb, unused)
	for i := 0; i < len(paths); i++ {
		b.open(paths[i])
		template := filepath.Join(pageTemplates, b.eval(`document.body.dataset.page + ".html"`).(string))
		unused = slices.DeleteFunc(unused, func(file string) bool { return file == template })
		links := b.eval(`[...document.links].filter(a => !a.pathname.endsWith(".csv"))
			.map(a => a.pathname + a.search)`)
		for _, link := range links.([]any) {
			kind := kindOf(link.(string))
			if !slices.ContainsFunc(paths, func(known string) bool { return kindOf(known) == kind }) {
				paths = append(paths, link.(string))
			}
		}
	}
	require.Empty(b.tb, unused, "no link leads to these pages")
	return paths
}

// checkAll checks each page on each screen. It also submits each form with long texts, which the node refuses.
func (b *browser) checkAll(t *testing.T, state string, paths []string) {
	for _, path := range paths {
		name := state + "_" + kindOf(path)
		b.run(t, name, func(b *browser) {
			b.open(path)
			b.checkOnEachScreen(name)
			require.NotRegexp(b.tb, `\d UTC|\d:\d\dZ`, b.eval(`main.innerText`), "times are in the browser's zone")
			if b.eval(`!!document.querySelector("form#action")`) == false {
				return
			}
			b.eval(fmt.Sprintf(`document.querySelectorAll("#action input:not([type=hidden])")
				.forEach(input => input.value = %q), true`, longName))
			b.follow("#action button")
			b.until(`window.failure || window.result`)
			b.checkOnEachScreen(name + "_submitted")
		})
	}
}

func (b *browser) checkOnEachScreen(name string) {
	b.tb.Helper()
	for _, screen := range screens {
		b.do(chromedp.EmulateViewport(screen.width, screen.height))
		b.eval(fmt.Sprintf(`document.documentElement.dataset.theme = %q`, screen.theme))
		b.check(name)
		if *troubleScreenshots != "" {
			b.capture(filepath.Join(*troubleScreenshots, fmt.Sprintf("%s_%d.png", name, screen.width)), 4000)
		}
	}
	b.desktop()
}

func (b *browser) checkNothingIsRed() {
	b.open("/")
	b.shows("h1", "All is well")
	for _, path := range []string{
		"/", "/identities", "/identities/rack1-0002", "/farm", "/machine?name=rack1", "/work", "/runbook",
		"/actions/stop",
	} {
		b.open(path)
		red := b.eval(`[...document.querySelectorAll(".bad:not([hidden])")].map(e => e.outerHTML)`)
		require.Empty(b.tb, red, path)
	}
}

// checkCutTextsAreFound cuts off a text in each way, to show that the check of all pages can fail.
func (b *browser) checkCutTextsAreFound() {
	for _, style := range []string{
		"width: 40px; white-space: nowrap; overflow: hidden; text-overflow: ellipsis",
		"width: 40px; white-space: nowrap; overflow: auto",
		"width: 40px; white-space: nowrap",
		"height: 8px; overflow: clip",
		"margin-bottom: -25px",
		"width: 2000px",
	} {
		b.open("/actions")
		require.Empty(b.tb, b.cutOffTexts(""))
		require.NotEmpty(b.tb, b.cutOffTexts(fmt.Sprintf(`document.querySelector("h1").style = %q`, style)), style)
	}
}

// checkTroubledIdentities compares two identities that wait for their PoET, one of which has no data.
func (b *browser) checkTroubledIdentities() {
	b.open("/identities?q=rack1-0007")
	b.shows("#rows .badge.bad", "PoST data unavailable")
	b.shows("#rows", longError)
	require.NotContains(b.tb, b.eval(`rows.innerText`), "waiting for PoET")
	underHeading := func(class string) any {
		return b.eval(fmt.Sprintf(
			`rows.querySelector("tbody tr").cells[document.querySelector(%q).cellIndex].innerText`, class))
	}
	require.Contains(b.tb, underHeading(".by-lost"), "SMH")
	require.NotContains(b.tb, underHeading(".by-eligibilities"), "SMH")

	b.open("/identities?q=rack1-0008")
	b.shows("#rows .badge.good", "waiting for PoET")
	b.open("/identities/rack1-0007")
	b.shows("#note", longError)
	b.open("/")
	b.shows(".states", "PoST data unavailable")
	b.until(`/waiting for PoET\s+1\n/.test(details.innerText)`)
	require.Positive(b.tb, b.incomeIn(30).lost)
}

// checkStatesAgree follows each count of the overview, and sorts by the states that the list shows.
func (b *browser) checkStatesAgree() {
	b.open("/")
	counts := b.eval(`[...document.querySelectorAll(".states li")]
		.map(li => [li.querySelector("a").getAttribute("href"), li.querySelector("b").innerText])`).([]any)
	require.Greater(b.tb, len(counts), 3)
	for _, link := range counts {
		b.open(link.([]any)[0].(string))
		listed := b.eval(`document.getElementById("matches").innerText.split(" ")[0]`)
		require.Equal(b.tb, link.([]any)[1], listed, link)
	}
	states := b.columnOfAllPages("/identities?sort=state", "td:nth-child(2) .badge")
	require.Len(b.tb, slices.Compact(states), len(counts), "each state is one run of rows")
}

func (b *browser) checkFoldsStayOpen() {
	b.open("/")
	b.press("#problems summary", kb.Enter)
	b.until(`document.querySelector("#problems details").open`)
	b.eval(`new Promise(updated => (addEventListener("live:updated", () => updated(true)), connect()))`)
	require.Equal(b.tb, true, b.eval(`document.querySelector("#problems details").open`))
}

// A browser does not reconnect a stream that has got an error status.
func (b *browser) checkStreamResumesAfterProxyError() {
	console, err := url.Parse(b.base)
	require.NoError(b.tb, err)
	var isDown atomic.Bool
	isDown.Store(true)
	forward := httputil.NewSingleHostReverseProxy(console)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if isDown.Load() && r.Header.Get("Accept") == "text/event-stream" {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		forward.ServeHTTP(w, r)
	}))
	defer proxy.Close()
	defer proxy.CloseClientConnections()

	b.do(chromedp.Navigate(proxy.URL))
	b.until(`!offline.hidden`)
	isDown.Store(false)
	b.until(`offline.hidden`)
}
