package console

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
)

// search redirects to the page of whatever a text names.
func (c *Console) search(w http.ResponseWriter, r *request) {
	ctx, cancel := c.withQueryTimeout(r)
	defer cancel()
	to, err := c.resolve(ctx, r.snapshot, r.text("q"))
	if to == "" {
		c.serve(w, r, failedPage(cmp.Or(err, notFound("Nothing on this node matches %.100q.", r.text("q")))))
		return
	}
	http.Redirect(w, r.Request, to, http.StatusSeeOther)
}

// resolve returns the path of the page for a search text. It tries an identity, a machine, a disk, a layer, an address,
// an id, and a part of an identity's name, in that order. It returns "" if nothing matches.
func (c *Console) resolve(ctx context.Context, now *monitor.Snapshot, text string) (string, error) {
	if identity, err := now.Find(text); err == nil {
		return "/identities/" + hexOf(identity.Node), nil
	}
	if machineNamed(now, text) != nil {
		return "/machine?name=" + url.QueryEscape(text), nil
	}
	if machineWith(now, text) != nil {
		return "/disk?place=" + url.QueryEscape(text), nil
	}
	// A layer has at most 13 characters with its commas. A longer text may be an id with leading zeros.
	if layer, err := strconv.ParseUint(strings.ReplaceAll(text, ",", ""), 10, 32); err == nil && len(text) < 14 {
		return fmt.Sprintf("/layers/%d", layer), nil
	}
	if a, err := c.Node.Address(text); err == nil {
		return "/accounts/" + c.Node.Text(a), nil
	}
	switch id, err := hex.DecodeString(strings.TrimPrefix(text, "0x")); {
	case err == nil && len(id) == len(wire.BlockID{}):
		return fmt.Sprintf("/blocks/%x", id), nil
	case err == nil && len(id) == len(wire.Hash32{}):
		return c.resolveID(ctx, id)
	}
	found, err := now.Matching(&pb.ListIdentitiesRequest{Query: text})
	if len(found) == 0 {
		return "", err
	}
	return "/identities?q=" + url.QueryEscape(text), nil
}

func (c *Console) resolveID(ctx context.Context, id []byte) (string, error) {
	atxs, e1 := activation.ATXsByID(ctx, c.Node.DB, []wire.ATXID{wire.ATXID(id)})
	transactions, e2 := state.TransactionsByID(ctx, c.Node.DB, []wire.TransactionID{wire.TransactionID(id)})
	published, e3 := activation.ListATXs(ctx, c.Node.DB, activation.ATXFilter{Nodes: [][]byte{id}}, nil, 1, 0)
	switch {
	case len(atxs) > 0:
		return fmt.Sprintf("/atxs/%x", id), nil
	case len(transactions) > 0:
		return fmt.Sprintf("/transactions/%x", id), nil
	case len(published) > 0:
		return fmt.Sprintf("/atxs?identity=%x", id), nil
	}
	return "", cmp.Or(e1, e2, e3)
}
