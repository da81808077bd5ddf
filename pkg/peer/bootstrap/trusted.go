package bootstrap

import (
	"crypto/ed25519"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/smeshery/smeshery/pkg/wire"
)

// The documents for nodes that join, which only Smeshery knows (docs/design/consensus.md).
const (
	// TrustedLayerName is the name of the document that SignTrustedLayer writes.
	TrustedLayerName = "trusted-layer"
	// historyPrefix and the number of a layer name the page of the history that ends with that layer.
	historyPrefix = "history-"
	// historyLayers is the number of layers in a page.
	historyLayers = 1024
)

// Errors of trusted layers.
var (
	ErrTrustedLayer = errors.New("expected the number of a layer, a colon, and the 64 hex digits of its hash")
	ErrOutdated     = errors.New("document was signed more than an epoch ago")
)

// TrustedLayer is a layer with its aggregated hash, which covers all blocks up to it. Ethereum calls it a weak
// subjectivity checkpoint. The zero value is none.
type TrustedLayer struct {
	Layer wire.LayerID
	Hash  wire.Hash32
}

// String returns LAYER:HASH.
func (t TrustedLayer) String() string { return fmt.Sprintf("%d:%x", uint32(t.Layer), t.Hash[:]) }

// ParseTrustedLayer reads what String returns. An empty text is none. The error is ErrTrustedLayer.
func ParseTrustedLayer(text string) (TrustedLayer, error) {
	if text == "" {
		return TrustedLayer{}, nil
	}
	number, digits, _ := strings.Cut(text, ":")
	layer, errLayer := strconv.ParseUint(number, 10, 32)
	hash, errHash := hex.DecodeString(digits)
	if errLayer != nil || errHash != nil || len(hash) != len(wire.Hash32{}) {
		return TrustedLayer{}, ErrTrustedLayer
	}
	return TrustedLayer{Layer: wire.LayerID(layer), Hash: wire.Hash32(hash)}, nil
}

// trustedDocument names the epoch in which it was signed. An old document would leave later layers unprotected.
type trustedDocument struct {
	TrustedLayer string `json:"trusted-layer"`
	Epoch        uint32 `json:"epoch"`
	Signature    string `json:"signature"`
}

func (d *trustedDocument) signed() []byte {
	return fmt.Appendf(nil, "smeshery trusted layer %d %s", d.Epoch, d.TrustedLayer)
}

// SignTrustedLayer returns the document for a trusted layer.
func SignTrustedLayer(key ed25519.PrivateKey, t TrustedLayer, current wire.EpochID) []byte {
	d := trustedDocument{TrustedLayer: t.String(), Epoch: uint32(current)}
	d.Signature = hex.EncodeToString(ed25519.Sign(key, d.signed()))
	raw, _ := json.Marshal(d) // strings and numbers never fail
	return raw
}

// ReadTrustedLayer verifies a document. The errors are ErrNotJSON, ErrSignature, ErrOutdated and ErrTrustedLayer.
func ReadTrustedLayer(raw []byte, key ed25519.PublicKey, current wire.EpochID) (TrustedLayer, error) {
	var d trustedDocument
	if err := json.Unmarshal(raw, &d); err != nil {
		return TrustedLayer{}, fmt.Errorf("%w: %w", ErrNotJSON, err)
	}
	if !ed25519.Verify(key, d.signed(), signatureIn(raw)) {
		return TrustedLayer{}, ErrSignature
	}
	if uint64(d.Epoch)+1 < uint64(current) {
		return TrustedLayer{}, ErrOutdated
	}
	return ParseTrustedLayer(d.TrustedLayer)
}

// HistoryName returns the name of the page that ends with a layer. A page is an encoded tortoise.History.
func HistoryName(last wire.LayerID) string {
	return historyPrefix + strconv.FormatUint(uint64(last), 10)
}

// ParseHistoryName is the inverse of HistoryName; ok is false for any other name.
func ParseHistoryName(name string) (last wire.LayerID, ok bool) {
	number, isPage := strings.CutPrefix(name, historyPrefix)
	layer, err := strconv.ParseUint(number, 10, 32)
	return wire.LayerID(layer), isPage && err == nil
}

// HistoryAfter returns the layer after which the page that ends with last begins.
func HistoryAfter(last, effectiveGenesis wire.LayerID) wire.LayerID {
	return max(last-min(last, historyLayers), effectiveGenesis)
}
