package console

import (
	"bytes"
	"fmt"
	"net/http"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

const (
	eventStream = "text/event-stream"
	// maxStreams bounds the open pages.
	maxStreams = 256
	// A page is rendered every leastPause. With many open pages each waits longer, so that all
	// together render at most one in pausePerStream.
	leastPause     = time.Second
	pausePerStream = 200 * time.Millisecond
)

// liveParts are the templates that are sent as events of the same name.
var liveParts = [...]string{"view", "verdict", "outages"}

// stream sends the parts of a page when they change, until the page is closed or its session ends.
func (c *Console) stream(w http.ResponseWriter, r *request, p page) {
	open := c.streams.Add(1)
	defer c.streams.Add(-1)
	if open > maxStreams {
		http.Error(w, "Too many pages are open.", http.StatusServiceUnavailable)
		return
	}
	w.Header().Set("Content-Type", eventStream)
	w.Header().Set("X-Accel-Buffering", "no") // for nginx
	var sent [len(liveParts)][]byte
	for c.userOf(r.Request) == r.user {
		f := c.load(r, p)
		var events []byte
		for i, part := range liveParts {
			html, err := c.render(f, part)
			if err != nil {
				return
			}
			if !bytes.Equal(html, sent[i]) {
				events = appendEvent(events, part, html)
				sent[i] = html
			}
		}
		pause := max(leastPause, time.Duration(c.streams.Load())*pausePerStream) // many open pages update less often
		events = appendEvent(events, "alive", fmt.Append(nil, pause.Milliseconds()))
		extendDeadline(w)
		if _, err := w.Write(events); err != nil || http.NewResponseController(w).Flush() != nil {
			return
		}
		if actor.Sleep(r.Context(), pause) != nil {
			return
		}
		r.snapshot = c.Monitor.Current(r.Context())
	}
}

// appendEvent sends HTML as one line: a line break in a text must not begin another event.
func appendEvent(out []byte, name string, html []byte) []byte {
	out = fmt.Appendf(out, "event: %s\ndata: ", name)
	for _, b := range html {
		if b == '\n' || b == '\r' {
			b = ' '
		}
		out = append(out, b)
	}
	return append(out, "\n\n"...)
}
