package console

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"math"
	"net/http"
	"strconv"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// maxOffset bounds the rows that a list skips.
const maxOffset = 200_000

// request is an HTTP request of an authenticated user. Its parsers return zero values for bad input, and keep
// the first error, which replaces the page.
type request struct {
	*http.Request
	user     user
	snapshot *monitor.Snapshot
	parseErr error
	// formErr is set if a submitted form is malformed.
	formErr error
	// dryRun is set while an action only returns its effects. Otherwise confirmation is that of its preview.
	dryRun       bool
	confirmation string
	// isOutdated is set if the action has refused that confirmation.
	isOutdated bool
}

func notFound(format string, args ...any) error {
	return status.Errorf(codes.NotFound, format, args...)
}

// text returns a value of the path, the form or the query.
func (r *request) text(name string) string {
	return strings.TrimSpace(cmp.Or(r.PathValue(name), r.FormValue(name)))
}

func (r *request) reject(name, expected string) {
	r.parseErr = cmp.Or(r.parseErr, status.Errorf(codes.InvalidArgument, "%s is %.100q, expected %s",
		name, r.text(name), expected))
}

// numberUpTo returns 0 for a missing number.
func (r *request) numberUpTo(name string, most uint64) uint64 {
	n, err := strconv.ParseUint(cmp.Or(r.text(name), "0"), 10, 64)
	if err != nil || n > most {
		r.reject(name, fmt.Sprintf("a number from 0 to %d", most))
		return 0
	}
	return n
}

func (r *request) number(name string) uint32 { return uint32(r.numberUpTo(name, math.MaxUint32)) }

// positive returns 0 only for a missing number, for which an action has a default.
func (r *request) positive(name string) uint32 {
	n := r.number(name)
	if n == 0 && r.text(name) != "" {
		r.reject(name, "at least 1")
	}
	return n
}

func (r *request) offset() uint32 { return uint32(r.numberUpTo("offset", maxOffset)) }

func (r *request) decimal(name string) float64 {
	n, err := strconv.ParseFloat(r.text(name), 64)
	if err != nil {
		r.reject(name, "a number")
	}
	return n
}

// id returns size bytes.
func (r *request) id(name string, size int) []byte {
	raw, err := hex.DecodeString(r.text(name))
	if err != nil || len(raw) != size {
		r.reject(name, fmt.Sprintf("%d hexadecimal digits", 2*size))
		return make([]byte, size)
	}
	return raw
}

func (r *request) address(name string, n *node.Node) *wire.Address {
	a, err := n.Address(r.text(name))
	if err != nil {
		r.reject(name, fmt.Sprintf("an address on this network, which starts with %s1 and has a valid checksum",
			n.Network.HRP))
	}
	return &a
}

// pager has the offsets of the pages beside one.
type pager struct {
	Offset, Previous, Next uint32
}

// pagerOf returns a pager without Next unless there are more rows.
func pagerOf(offset, size uint32, more bool) pager {
	p := pager{Offset: offset, Previous: offset - min(offset, size)}
	if more && offset+size <= maxOffset {
		p.Next = offset + size
	}
	return p
}
