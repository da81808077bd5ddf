package console

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

func TestCommands_2000DisksStayUsable(t *testing.T) {
	needs.Suite(t)
	f := farmWithDisks(t, 10_000, 100, 20)
	cli := harness.CLI{T: t, DataDir: t.TempDir()}
	api := f.gateway.Addr("private").String()
	run := func(line string) string {
		return cli.InTerminal(append(strings.Fields(line), "--api", api)...)
	}
	require.Eventually(t, func() bool { // the gateway reuses the rows of so many identities for some seconds
		out, _ := cli.Try("disk", "list", "--placement", "server100", "--api", api) // it fails with the old rows
		return strings.Contains(out, "server100:d20")
	}, patience, time.Second)

	for line, expected := range map[string]string{
		"disk list":             `(?s)server1:d2 .*server1:d10 .*server10:d1 .*disks: 1999 available, 1 unavailable`,
		"disk list --attention": `(?s)^disk[^\n]*\nserver2:d3 +.*input/output error.*server5:d4 .*too slow`,

		"disk list --placement server62": `disks: 20 available\n`,

		"disk forecast":              `(?s)server7:d2 is too slow.*Not measured yet.*server9:d4`,
		"disk copies":                `damaged directories: \d+ of \d+`,
		"worker list":                `(?s)server2 +degraded.*server10 .*storage workers: 1 degraded, 99 running\n$`,
		"worker tasks":               `(?s)gpu1 +8 x .*open tasks: 50 of \d+; --offset`,
		"identity list --sort state": `identities: 10000\n--state attention lists`,
	} {
		began := time.Now()
		out := run(line)
		t.Logf("%s: %d lines in %v", line, strings.Count(out, "\n"), time.Since(began))
		assert.Regexp(t, expected, out, line)
	}

	f.exec("BEGIN; LOCK activation.atxs")
	require.Eventually(t, func() bool {
		out, _ := cli.Try("status", "--api", api) // a problem fails the command
		assert.Contains(t, out, "10000 of 10000 keys", "each status comes in time, and has the last values")
		return strings.Contains(out, "has locked activation.atxs")
	}, patience, time.Second)
	f.exec("ROLLBACK")
}
