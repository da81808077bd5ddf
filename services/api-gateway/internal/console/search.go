package console

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
)

// match is a page that a search has found.
type match struct{ Kind, Name, Path string }

// search redirects to the page of whatever a text names, or lists the pages if there are several.
func (c *Console) search(w http.ResponseWriter, r *request) {
	ctx, cancel := c.withQueryTimeout(r)
	defer cancel()
	found, err := c.resolve(ctx, r.snapshot, r.text("q"))
	switch {
	case len(found) == 0:
		c.serve(w, r, failedPage(cmp.Or(err, notFound("Nothing on this node matches %.100q.", r.text("q")))))
	case len(found) == 1 && r.Header.Get("Accept") != eventStream:
		http.Redirect(w, r.Request, found[0].Path, http.StatusSeeOther)
	default:
		c.serve(w, r, page{"search", "Search", "", func(context.Context, *request) (any, error) { return found, nil }})
	}
}

// resolve returns the pages for a search text. It tries an identity, a machine, a disk, an address, a layer or an id,
// and a part of an identity's name, in that order. An id or an address may be shortened as in the tables.
func (c *Console) resolve(ctx context.Context, now *monitor.Snapshot, text string) ([]match, error) {
	if identity, err := now.Find(text); err == nil {
		return []match{{Path: "/identities/" + hexOf(identity.Node)}}, nil
	}
	if machineNamed(now, text) != nil {
		return []match{{Path: "/machine?name=" + url.QueryEscape(text)}}, nil
	}
	if machineWith(now, text) != nil {
		return []match{{Path: "/disk?place=" + url.QueryEscape(text)}}, nil
	}
	if a, err := c.Node.Address(text); err == nil {
		return []match{{Path: "/accounts/" + c.Node.Text(a)}}, nil
	}
	found, err := c.findIDs(ctx, text)
	if err != nil {
		return nil, err
	}
	identities, err := now.Matching(&pb.ListIdentitiesRequest{Query: text})
	list := match{"Identities", "those that match " + text, "/identities?q=" + url.QueryEscape(text)}
	// A layer has at most 13 characters with its commas. A longer text may be an id with leading zeros.
	layer, notLayer := strconv.ParseUint(strings.ReplaceAll(text, ",", ""), 10, 32)
	if notLayer == nil && len(text) < 14 {
		if slices.ContainsFunc(identities, func(i *pb.Identity) bool { return strings.HasPrefix(i.Id, text) }) {
			found = append(found, list)
		}
		if len(found) == 0 || layer <= uint64(now.Status.Layer) {
			found = append(found, match{"Layer", count(layer), fmt.Sprintf("/layers/%d", layer)})
		}
	}
	if len(found) == 0 && len(identities) > 0 {
		found = append(found, list)
	}
	return found, err
}

// idRange reads a few ids from one to another.
type idRange func(ctx context.Context, q store.Querier, first, last []byte) ([][]byte, error)

// findIDs finds the objects with an id or an address that begins and ends like a text.
func (c *Console) findIDs(ctx context.Context, text string) (found []match, _ error) {
	head, tail, _ := strings.Cut(strings.Replace(strings.ToLower(text), "...", "…", 1), "…")
	add := func(kind, path string, prefix []byte, between idRange, format func([]byte) string) error {
		const longest = len(wire.Hash32{})
		first := slices.Concat(prefix, make([]byte, max(0, 8-len(prefix))))
		ids, err := between(ctx, c.Node.DB, first, slices.Concat(prefix, bytes.Repeat([]byte{0xff}, longest)))
		for _, id := range ids {
			if name := format(id); strings.HasPrefix(name, head) && strings.HasSuffix(name, tail) {
				found = append(found, match{kind, name, path + name})
			}
		}
		return err
	}
	if prefix := addressPrefix(c.Node.Network.HRP, head); prefix != nil {
		format := func(raw []byte) string { return c.Node.Text(wire.Address(raw)) }
		err := add("Account", "/accounts/", prefix, state.AddressesBetween, format)
		return found, err
	}
	head = strings.TrimPrefix(head, "0x")
	prefix, err := hex.DecodeString(head[:len(head)/2*2])
	if err != nil || len(head) < keyfile.MinIDDigits {
		return nil, nil //nolint:nilerr // it is no id
	}
	err = errors.Join(
		add("ATX", "/atxs/", prefix, activation.ATXIDsBetween, hex.EncodeToString),
		add("Transaction", "/transactions/", prefix, state.TransactionIDsBetween, hex.EncodeToString),
		add("Block", "/blocks/", prefix, state.BlockIDsBetween, hex.EncodeToString),
		add("Identity", "/atxs?identity=", prefix, activation.IdentitiesBetween, hex.EncodeToString))
	return found, err
}

// addressHead is how many symbols after the separator a shortened address keeps. They have its reserved bytes, and
// four more.
const addressHead = 13

// addressPrefix returns the first bytes of an address that begins with a text; nil if the text is too short for that.
func addressPrefix(hrp, text string) []byte {
	const alphabet, bitsPerSymbol = "qpzry9x8gf2tvdw0s3jn54khce6mua7l", 5
	symbols, isAddress := strings.CutPrefix(text, hrp+"1")
	if !isAddress || len(symbols) < addressHead {
		return nil
	}
	var bits uint64 // the first of the 65 bits is reserved, and so is zero
	for _, symbol := range symbols[:addressHead] {
		value := strings.IndexRune(alphabet, symbol)
		if value < 0 {
			return nil
		}
		bits = bits<<bitsPerSymbol | uint64(value)
	}
	return binary.BigEndian.AppendUint64(nil, bits>>1)
}
