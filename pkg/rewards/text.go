package rewards

import (
	"fmt"
	"strconv"
	"strings"
)

// SMH is one coin in smidge.
const SMH = 1_000_000_000

// Coins formats an amount of smidge as SMH, without rounding.
func Coins(smidge uint64) string {
	text := fmt.Sprintf("%d.%09d", smidge/SMH, smidge%SMH)
	return strings.TrimSuffix(strings.TrimRight(text, "0"), ".") + " SMH"
}

// Rounded is Coins with three decimals and separated thousands. An amount that three decimals would hide has all.
func Rounded(smidge uint64) string {
	const milli = SMH / 1000
	if smidge < milli {
		return Coins(smidge)
	}
	whole := strconv.FormatUint(smidge/SMH, 10)
	for at := len(whole) - 3; at > 0; at -= 3 {
		whole = whole[:at] + "," + whole[at:]
	}
	return fmt.Sprintf("%s.%03d SMH", whole, smidge%SMH/milli)
}
