package rewards

import (
	"fmt"
	"strings"
)

// SMH is one coin in smidge.
const SMH = 1_000_000_000

// Coins formats an amount of smidge as SMH, without rounding.
func Coins(smidge uint64) string {
	text := fmt.Sprintf("%d.%09d", smidge/SMH, smidge%SMH)
	return strings.TrimSuffix(strings.TrimRight(text, "0"), ".") + " SMH"
}
