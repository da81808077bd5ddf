package bundle

import (
	"path"
	"regexp"
	"strings"
)

// Redacted replaces a text that may be a secret.
const Redacted = "REDACTED"

// profileExtension marks the only files that are no text. A profile has stacks and counts, but no contents of memory.
const profileExtension = ".pprof"

var (
	// afterScheme ends at a blank, or at the quote that ends a string in JSON or in a log.
	afterScheme = regexp.MustCompile(`://(?:[^\s"\\]|\\[^"])+`)
	assignment  = regexp.MustCompile(`(?i)(password|token|secret) ?= ?(?:'(?:\\+.|[^'\n])*'|"[^"\s]+"|[^\s"\\]+)`)
	jsonField   = regexp.MustCompile(`(?i)((?:password|token|secret)": *")(?:[^"\\\n]|\\.)+`)
	afterWord   = regexp.MustCompile(`(Bearer |--token )[\w.~+/=-]{8,}`)
)

// Redact returns the content of a file without passwords, and with only the scheme and the host of each URL. Webhooks
// and hosted services have their secrets in paths and queries.
func Redact(name string, content []byte) []byte {
	if path.Ext(name) == profileExtension {
		return content
	}
	text := afterScheme.ReplaceAllStringFunc(string(content), func(match string) string {
		return "://" + onlyHost(strings.TrimPrefix(match, "://"))
	})
	text = jsonField.ReplaceAllString(text, "${1}"+Redacted)
	text = afterWord.ReplaceAllString(text, "${1}"+Redacted)
	return []byte(assignment.ReplaceAllString(text, "${1}="+Redacted))
}

// onlyHost does not use package url, because errors quote exactly those URLs that it cannot parse.
func onlyHost(address string) string {
	end := strings.IndexAny(address+"/", "/?#")
	start := strings.LastIndex(address, "@") + 1
	switch {
	case start > end: // either a password has a slash, or a query has an @
		return Redacted
	case end == len(address):
		return address[start:]
	default:
		return address[start:end] + "/" + Redacted
	}
}
