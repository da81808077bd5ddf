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

const milli = SMH / 1000

// Shown returns the amount that Rounded shows.
func Shown(smidge uint64) uint64 {
	if smidge < milli {
		return smidge
	}
	return smidge - smidge%milli
}

// Rounded is Coins with three decimals and separated thousands. An amount that three decimals would hide has all.
func Rounded(smidge uint64) string {
	if smidge < milli {
		return Coins(smidge)
	}
	whole := strconv.FormatUint(smidge/SMH, 10)
	for at := len(whole) - 3; at > 0; at -= 3 {
		whole = whole[:at] + "," + whole[at:]
	}
	return fmt.Sprintf("%s.%03d SMH", whole, smidge%SMH/milli)
}
