package coins

import (
	"fmt"
	"math/big"
	"strings"

	"github.com/smeshery/smeshery/pkg/rewards"
)

// maxAmountLength is more than any valid amount has.
const maxAmountLength = 40

// ParseAmount parses an amount with its unit, which is SMH or smidge. It returns smidge. A number without a unit is
// refused, because the two units differ by a factor of a billion.
func ParseAmount(text string) (uint64, error) {
	invalid := fmt.Errorf("%q, expected an amount such as 1.5SMH or 1500000smidge", text)
	if len(text) > maxAmountLength {
		return 0, invalid
	}
	unit := strings.TrimLeft(text, "0123456789.")
	number, isNumber := new(big.Rat).SetString(strings.TrimSuffix(text, unit))
	if !isNumber {
		return 0, invalid
	}
	switch strings.ToLower(strings.TrimSpace(unit)) {
	case "":
		return 0, fmt.Errorf("the amount %s has no unit; write %[1]sSMH, or %[1]ssmidge for billionths of an SMH", text)
	case "smh":
		number.Mul(number, big.NewRat(rewards.SMH, 1))
	case "smidge":
	default:
		return 0, invalid
	}
	if !number.IsInt() || !number.Num().IsUint64() {
		return 0, invalid
	}
	return number.Num().Uint64(), nil
}
