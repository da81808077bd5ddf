package shell

import (
	"math/rand/v2"
	"os/exec"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
)

func TestQuote(t *testing.T) {
	for word, quoted := range map[string]string{
		"rack1:d1":    "rack1:d1",
		"--to=/mnt/a": "--to=/mnt/a",
		"":            "''",
		"My Passport": "'My Passport'",
		"Bob's Büro":  `'Bob'\''s Büro'`,
		"$(id); *":    "'$(id); *'",
		"~":           "'~'",
		"=ls":         "'=ls'",
		"b\xfcro":     `$'b\374ro'`,
		"a`b\n":       `$'a\140b\012'`,
		"a  b":        `$'a\040\040b'`,
	} {
		require.Equal(t, quoted, Quote(word))
	}
	require.Equal(t, "'./-R x'", Path("-R x"))
}

func TestCommand_BashReadsTheSameWords(t *testing.T) {
	pieces := append(strings.Split("a7 '\"`\\$!*?~#=-{},;&|<>()[]\t\r\nü\u00a0\u202e", ""), "\xfc", "\x1b")
	random := rand.New(rand.NewPCG(1, 2))
	words := make([]string, 2000)
	for i := range words {
		for range random.IntN(6) {
			words[i] += pieces[random.IntN(len(pieces))]
		}
	}
	line := Command(words...)
	require.True(t, utf8.ValidString(line))
	require.False(t, strings.ContainsAny(line, "`\t\r\n"))
	require.NotContains(t, line, "  ")

	bash := exec.Command("bash", "-c", `printf '%s\0' `+line)
	bash.Dir = t.TempDir()
	output, err := bash.Output()
	require.NoError(t, err)
	require.Equal(t, append(words, ""), strings.Split(string(output), "\x00"))
}
