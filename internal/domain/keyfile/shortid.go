package keyfile

import "strings"

// MinIDDigits is the length of the shortest form in which an id is shown. A shorter text is not taken for an id,
// because it may be a mistyped name.
const MinIDDigits = 8

// ShortID is the hexadecimal id of an identity as a person has copied it: whole, its first digits, or with an ellipsis
// in the place of some digits, such as 1a2b3c4d…5e6f70.
type ShortID struct{ Head, tail string }

// ParseShortID reports whether a text can be an id.
func ParseShortID(text string) (ShortID, bool) {
	text = strings.TrimPrefix(strings.ToLower(text), "0x")
	head, tail, _ := strings.Cut(strings.Replace(text, "...", "…", 1), "…")
	isHexadecimal := strings.Trim(head+tail, "0123456789abcdef") == ""
	return ShortID{Head: head, tail: tail}, isHexadecimal && len(head) >= MinIDDigits
}

// Matches reports whether a whole id has these digits.
func (s ShortID) Matches(id string) bool {
	rest, hasHead := strings.CutPrefix(id, s.Head)
	return hasHead && strings.HasSuffix(rest, s.tail)
}
