package connlimit

import (
	"bufio"
	"bytes"
	"io"
	"net/http"
	"slices"
	"strings"
)

// preface is the connection preface of HTTP/2 clients (RFC 9113 §3.4).
const preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"

// greeting is an empty SETTINGS frame. Clients wait for one before their first request. The
// server sends another one after it has accepted the connection.
var greeting = []byte{0, 0, 0, frameSettings, 0, 0, 0, 0, 0}

// maxEarlyBytes is how many bytes of the first request are read before the server accepts the
// connection. Most requests are shorter.
const maxEarlyBytes = 4 << 10

// tlsHandshake is the first byte of clients that use TLS.
const tlsHandshake = 0x16

// await reads the first request, or maxEarlyBytes of it, and then enqueues the connection for
// Accept. Clients of HTTP, gRPC and TLS always send first. So silent clients, and those with
// incomplete requests, use no resources of the server.
func (c *conn) await() {
	b := make([]byte, 0, maxEarlyBytes/8)
	greeted := false
	requested := false
	for len(b) < maxEarlyBytes {
		if len(b) == cap(b) {
			b = slices.Grow(b, 1)
		}
		n, err := c.Conn.Read(b[len(b):cap(b)])
		if err != nil {
			_ = c.Close()
			return
		}
		b = b[:len(b)+n]
		if requested = hasRequest(b, c.l.limits.ServerFirst); requested {
			break
		}
		// An HTTP/2 client may wait for the server's settings before it sends a request, so we send a greeting.
		if !greeted && bytes.HasPrefix(b, []byte(preface)) {
			if _, err := c.Conn.Write(greeting); err != nil {
				_ = c.Close()
				return
			}
			greeted = true
		}
	}
	c.early = b
	c.l.enqueue(c, requested)
}

// hasRequest reports whether the received bytes contain a request, or something else that the
// server must reply to.
func hasRequest(b []byte, serverFirst bool) bool {
	n := min(len(b), len(preface))
	switch {
	case b[0] == tlsHandshake:
		return true
	case string(b[:n]) != preface[:n]:
		return completeHTTP1(b)
	}
	return completeHTTP2(b[n:], serverFirst)
}

func completeHTTP1(b []byte) bool {
	if !bytes.Contains(b, []byte("\r\n\r\n")) && !bytes.Contains(b, []byte("\n\n")) {
		return false
	}
	r, err := http.ReadRequest(bufio.NewReader(bytes.NewReader(b)))
	if err != nil || strings.EqualFold(r.Header.Get("Expect"), "100-continue") {
		return true // the server replies
	}
	_, err = io.Copy(io.Discard, r.Body)
	return err == nil
}

// completeHTTP2 reports whether the frames in b need the server: they have a complete message, or a frame that is
// padded or is not part of a request. Settings and window updates are skipped. With headersOnly, any other frame is
// enough.
func completeHTTP2(b []byte, headersOnly bool) bool {
	var first message
	for len(b) >= frameHeaderLen {
		h := parseHeader([frameHeaderLen]byte(b))
		rest := b[frameHeaderLen:]
		n := min(h.length, len(rest))
		switch {
		case h.kind == frameSettings, h.kind == frameWindowUpdate:
		case h.kind != frameData && h.kind != frameHeaders, headersOnly, h.flags&flagPadded != 0:
			return true
		case n < h.length:
			return false
		case h.flags&flagEndStream != 0:
			return true
		case h.kind == frameData:
			first.read(rest[:n])
			if n > 0 && first.isBetweenMessages() {
				return true
			}
		}
		b = rest[n:]
	}
	return false
}
