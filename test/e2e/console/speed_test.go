package console

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"testing"
	"time"

	devtools "github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"
	"github.com/prometheus/procfs"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
)

// BenchmarkConsole measures the console with 10,000 identities, 1,000,000 rewards and 24 epochs of
// ATXs. Run it with -benchtime 1x -v.
func BenchmarkConsole(b *testing.B) {
	server := storetest.Server(b, b.TempDir(), nil)
	database := server.URL(server.Database())
	require.NoError(b, store.Migrate(b.Context(), database, seedtest.Schemas()...))
	f := newFarm(b, database, farmSize{perRack: fullRack, epochs: 24, rewardsEach: 101})
	var paths []string
	for _, p := range f.pages() {
		paths = append(paths, p.path)
	}
	paths = append(paths, "/identities?sort=-weight&offset=5000", "/identities?q=rack7&state=proving",
		"/accounts/"+f.coinbase, "/actions")
	b.Run("Server", func(b *testing.B) { measurePages(b, f, paths) })
	b.Run("FirstPaint", func(b *testing.B) { measurePaint(b, f, paths) })
	b.Run("OpenPages", func(b *testing.B) { measureOpen(b, f, paths) })
}

func download(ctx context.Context, page, accept string) error {
	r, _ := http.NewRequestWithContext(ctx, http.MethodGet, page, nil)
	r.Header.Set("Accept", accept)
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", page, resp.Status)
	}
	_, err = io.Copy(io.Discard, resp.Body)
	return err
}

// measurePages reports the p99 of the slowest page.
func measurePages(b *testing.B, f *farm, paths []string) {
	var worst time.Duration
	for _, path := range paths {
		took := make([]time.Duration, 300)
		for i := range took {
			began := time.Now()
			require.NoError(b, download(b.Context(), f.url+path, "text/html"))
			took[i] = time.Since(began)
		}
		slices.Sort(took)
		b.Logf("%-40.40s p50 %v, p99 %v", path, took[150], took[297])
		worst = max(worst, took[297])
	}
	b.ReportMetric(worst.Seconds()*1000, "p99-ms")
}

// measurePaint reports the slowest first contentful paint, of a running browser without a cache.
func measurePaint(b *testing.B, f *farm, paths []string) {
	tab, worst := newBrowser(b, f.url), 0.0
	_, err := chromedp.Call(tab.ctx, devtools.SetCacheDisabled, devtools.SetCacheDisabledParams{CacheDisabled: true})
	require.NoError(b, err)
	const paint = `performance.getEntriesByName("first-contentful-paint")[0].startTime`
	tab.open("/login")
	tab.eval(`new Promise(started => setTimeout(started, 3000, true))`) // Chromium is still busy with its own start
	for _, path := range paths {
		tab.open(path)
		tab.until(paint)
		took := tab.eval(paint).(float64)
		b.Logf("%-40.40s %.0f ms", path, took)
		worst = max(worst, took)
		// its first update must not count for the next page
		tab.eval(`new Promise(read => setTimeout(read, 500, true))`)
	}
	b.ReportMetric(worst, "ms")
}

// measureOpen reports the share of a core for 50 open pages: gateway, Postgres, NATS and the clients.
func measureOpen(b *testing.B, f *farm, paths []string) {
	const span = 130 * time.Second // each part of the snapshot is read at least twice
	ctx, cancel := context.WithTimeout(b.Context(), span)
	defer cancel()
	own, database := f.cpuTime()
	var pages errgroup.Group
	for i := range 50 {
		path := paths[i%5] // the main pages are the dearest
		pages.Go(func() error { return download(ctx, f.url+path, "text/event-stream") })
	}
	require.ErrorIs(b, pages.Wait(), context.DeadlineExceeded)
	ownAfter, databaseAfter := f.cpuTime()
	b.ReportMetric(100*(ownAfter-own)/span.Seconds(), "gateway-%")
	b.ReportMetric(100*(databaseAfter-database)/span.Seconds(), "postgres-%")
}

// cpuTime returns the seconds of this process, and of all that Postgres has or had.
func (f *farm) cpuTime() (own, database float64) {
	backend, err := procfs.NewProc(int(f.db.PgConn().PID()))
	require.NoError(f.tb, err)
	child, err := backend.Stat()
	require.NoError(f.tb, err)
	all, err := procfs.AllProcs()
	require.NoError(f.tb, err)
	for _, p := range all {
		switch s, _ := p.Stat(); {
		case s.PID == os.Getpid():
			own = s.CPUTime()
		case s.PID == child.PPID || s.PPID == child.PPID:
			database += s.CPUTime() + float64(s.CUTime+s.CSTime)/100
		}
	}
	return own, database
}
