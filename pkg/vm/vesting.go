package vm

import (
	"math/bits"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Vested returns the vested part of the vault's total at a layer, in smidge (spec 07
// §4.4). The start is checked first, so that a vault with equal start and end vests
// completely at that layer.
func (a *VaultArgs) Vested(layer wire.LayerID) uint64 {
	switch {
	case layer < a.Start:
		return 0
	case layer >= a.End:
		return a.Total
	}
	// start <= layer < end, so the quotient is below Total and fits.
	high, low := bits.Mul64(a.Total, uint64(layer-a.Start))
	vested, _ := bits.Div64(high, low, uint64(a.End-a.Start))
	return vested
}
