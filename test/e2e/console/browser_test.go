package console

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
)

var (
	screenshots = flag.String("screenshots", "", "directory for screenshots of the console's pages")
	axeScript   = flag.String("console-axe", "",
		"axe.min.js of npm's axe-core, to audit the accessibility of each page")
)

// patience is for anything that should take a moment.
const patience = 90 * time.Second

// The heights at which a screenshot is cut off, in pixels.
const (
	firstScreen = 850
	wholePage   = 1300
)

// browser is a tab of Chromium. Errors of scripts, violations of the Content-Security-Policy and
// missing files fail the test.
type browser struct {
	tb   testing.TB
	ctx  context.Context //nolint:containedctx // chromedp's handle of the tab
	base string
}

func newBrowser(t testing.TB, base string) *browser {
	needs.Programs(t, "chromium")
	path, err := exec.LookPath("chromium")
	require.NoError(t, err)
	// Root and containers have no sandbox; it shows only the console.
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(path), chromedp.NoSandbox,
		chromedp.DisableGPU, chromedp.StartTimeout(patience),
		chromedp.Flag("disable-lcd-text", true), chromedp.Flag("font-render-hinting", "none"),
		chromedp.Flag("lang", "en-US"))
	program, exit := chromedp.NewExecAllocator(context.Background(), options...)
	ctx, closeTab := chromedp.NewContext(program)
	messages := chromedp.Console(ctx)
	var reading sync.WaitGroup
	reading.Go(func() {
		for m, err := range messages {
			// Error pages and closed streams are logged, too.
			if err == nil && (m.IsException() || m.Source == "security" || m.Source == "network" &&
				strings.Contains(m.URL, "/static/")) {
				t.Errorf("browser: %s", m)
			}
		}
	})
	t.Cleanup(func() { closeTab(); exit(); reading.Wait() })
	b := &browser{t, ctx, base}
	b.desktop()
	return b
}

func inBrowser[T any](b *browser, action chromedp.Action[T]) (T, error) {
	ctx, cancel := context.WithTimeout(b.ctx, patience)
	defer cancel()
	return chromedp.Run(ctx, action)
}

func (b *browser) do(actions ...chromedp.Action[chromedp.Void]) {
	b.tb.Helper()
	_, err := inBrowser(b, chromedp.Steps(actions...))
	require.NoError(b.tb, err)
}

func (b *browser) desktop() { b.do(chromedp.EmulateViewport(1366, 900)) }

func (b *browser) phone() { b.do(chromedp.EmulateViewport(390, 844)) }

func (b *browser) open(path string) { b.tb.Helper(); b.do(chromedp.Navigate(b.base + path)) }

func (b *browser) eval(script string) any {
	b.tb.Helper()
	value, err := inBrowser(b, chromedp.Evaluate[any](script, chromedp.EvalAwaitPromise))
	require.NoError(b.tb, err, script)
	return value
}

// until waits for a condition, also across navigations.
func (b *browser) until(condition string) {
	b.tb.Helper()
	if !assert.Eventually(b.tb, func() bool {
		ok, err := inBrowser(b, chromedp.Evaluate[bool](`document.readyState === "complete" && !!(`+condition+`)`))
		return ok && err == nil
	}, patience, 50*time.Millisecond, condition) {
		b.tb.Fatalf("%.3000s", b.eval(`location + "\n" + document.body.innerText`))
	}
}

func (b *browser) shows(selector, text string) {
	b.tb.Helper()
	b.until(fmt.Sprintf(`document.querySelector(%q).innerText.includes(%q)`, selector, text))
}

// press focuses an element, and types keys instead of its text.
func (b *browser) press(selector, keys string) {
	b.tb.Helper()
	b.until(fmt.Sprintf(`(e => (e.focus(), e.select?.(), document.activeElement === e))(document.querySelector(%q))`,
		selector))
	b.do(chromedp.KeyEvent(keys))
}

// follow activates a link or a button by keyboard, and waits for the next page.
func (b *browser) follow(selector string) {
	b.tb.Helper()
	b.eval(`window.left = true`)
	b.press(selector, kb.Enter)
	b.until(`!window.left`)
}

// markGenerated labels a screenshot, so that no reader takes its peers and rewards for a real network.
const markGenerated = `document.body.prepend(Object.assign(document.createElement("div"), {
	id: "generated", textContent: "Generated test data, not a real network",
	style: "background: #ffe9a8; color: #151a26; font-size: 15px; line-height: 30px; text-align: center",
})), true`

// cutOffTexts returns the texts that a reader cannot see in full. The script before runs first, with no update between.
func (b *browser) cutOffTexts(before string) any {
	b.tb.Helper()
	script, err := os.ReadFile(filepath.Join("testdata", "cut_off.js"))
	require.NoError(b.tb, err)
	return b.eval(before + ";\n" + string(script))
}

// check checks what all pages have in common.
func (b *browser) check(name string) {
	b.tb.Helper()
	require.Empty(b.tb, b.eval(`[
		...performance.getEntriesByType("resource").map(r => r.name).filter(url => !url.startsWith(location.origin)),
		...[...document.querySelectorAll("input:not([type=hidden]), select")]
			.filter(e => !e.labels.length && !e.ariaLabel).map(e => e.outerHTML),
		...document.querySelectorAll("h1").length === 1 ? [] : ["not one h1"],
	]`), name)
	assert.Empty(b.tb, b.cutOffTexts(""), "%s at %s", name, b.eval(`location.pathname + ", " + innerWidth`))
	if *axeScript != "" {
		script, err := os.ReadFile(*axeScript)
		require.NoError(b.tb, err)
		assert.Empty(b.tb, b.eval(string(script)+`;axe.run({preload: false}).then(r => r.violations.map(v => v.id + `+
			`v.nodes[0].html + v.nodes[0].failureSummary))`), name)
	}
}

// generatedPictures are the screenshots that need more disks than a live test node has.
var generatedPictures = []string{"farm", "disk"}

// inspect checks a page with generated rows, and on request takes its screenshot if the manual shows it.
func (b *browser) inspect(name string) {
	b.tb.Helper()
	b.check(name)
	if *screenshots != "" && slices.Contains(generatedPictures, name) {
		b.eval(markGenerated)
		b.capture(filepath.Join(*screenshots, name+".png"), firstScreen)
		b.eval(`document.getElementById("generated")?.remove(), true`)
	}
}

// capture writes a picture of the page, from its top down to some height in pixels.
func (b *browser) capture(file string, maxHeight float64) {
	b.tb.Helper()
	width := int64(b.eval(`innerWidth`).(float64))
	height := int64(b.eval(`innerHeight`).(float64))
	b.do(chromedp.EmulateViewport(width, int64(min(maxHeight, b.eval(`document.body.offsetHeight`).(float64)))))
	image, err := inBrowser(b, chromedp.CaptureScreenshot())
	require.NoError(b.tb, err)
	require.NoError(b.tb, os.WriteFile(file, image, 0o644))
	b.do(chromedp.EmulateViewport(width, height))
}

// signIn begins a session of the operator.
func (b *browser) signIn(token string) {
	b.tb.Helper()
	b.open("/login")
	b.eval(fmt.Sprintf(`token.value = %q`, token))
	b.follow("#confirm")
	b.shows("header", "Sign out")
}
