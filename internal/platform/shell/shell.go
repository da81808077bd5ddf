package shell

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// plainWord matches a word that needs no quotes. Zsh expands a leading equals sign.
var plainWord = regexp.MustCompile(`^[\w./:,@%+-][\w./:,@%+=-]*$`)

// Quote returns a value as one word of a POSIX shell.
func Quote(word string) string {
	switch {
	case plainWord.MatchString(word):
		return word
	case isPrintable(word):
		return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
	default:
		return escape(word)
	}
}

// Path is Quote for a path, which a program must not take for an option.
func Path(path string) string {
	if strings.HasPrefix(path, "-") {
		path = "./" + path
	}
	return Quote(path)
}

// Command returns a command line with these words.
func Command(words ...string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = Quote(word)
	}
	return strings.Join(quoted, " ")
}

// isPrintable reports whether a word looks the same wherever it is shown. Backquotes delimit commands in our texts, and
// HTML collapses spaces.
func isPrintable(word string) bool {
	isHidden := func(r rune) bool { return r == '`' || !unicode.IsPrint(r) }
	return utf8.ValidString(word) && !strings.ContainsFunc(word, isHidden) && !strings.Contains(word, "  ")
}

// escape returns a word in the dollar-single-quotes of POSIX. Octal escapes have a fixed length, unlike hex escapes.
func escape(word string) string {
	escaped := []byte("$'")
	for _, b := range []byte(word) {
		if plainWord.Match([]byte{b}) {
			escaped = append(escaped, b)
		} else {
			escaped = fmt.Appendf(escaped, `\%03o`, b)
		}
	}
	return string(escaped) + "'"
}
