package coins

import (
	"fmt"
	"math"
	"math/big"
	"strconv"
	"strings"
)

// ParseAmount parses an amount in smidge, or in SMH with that suffix.
func ParseAmount(text string) (uint64, error) {
	fail := fmt.Errorf("%q, expected an amount such as 1500000 or 1.5SMH", text)
	if len(text) > 40 {
		return 0, fail
	}
	number, ok := strings.CutSuffix(strings.ToLower(text), "smh")
	if !ok {
		n, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			return 0, fail
		}
		return n, nil
	}
	number = strings.TrimSpace(number)
	if strings.Trim(number, "0123456789.") != "" {
		return 0, fail
	}
	r, ok := new(big.Rat).SetString(number)
	if !ok {
		return 0, fail
	}
	r.Mul(r, big.NewRat(1_000_000_000, 1))
	if !r.IsInt() || r.Num().Cmp(new(big.Int).SetUint64(math.MaxUint64)) > 0 {
		return 0, fail
	}
	return r.Num().Uint64(), nil
}
