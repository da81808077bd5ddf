package console

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAdviceAbout_FillsInOnlyWhatTheTextLeavesOpen(t *testing.T) {
	var links []string
	const text = "`smeshery disk replace`, `smeshery disk drain a:other`, `smeshery worker admit NAME`"
	for _, part := range adviceAbout(text, "/disk?place=a%3Ab") {
		if part.Link != "" {
			links = append(links, part.Link)
		}
	}
	require.Equal(t,
		[]string{"/actions/replace-disk?disk=a%3Ab", "/actions/drain?disk=a%3Aother", "/actions/admit-worker"}, links)
}

func TestAdvice(t *testing.T) {
	for text, expected := range map[string]string{
		`run "smeshery disk add n2" first`:            "use [Add a disk](/actions/add-disk?disk=n2) first",
		"Run `smeshery identity initialize NAME.key`": "Use [Initialize](/actions/initialize)",
		`"smeshery disk prune 'a:/b c' --cancel"`:     "[Cancel deletions](/actions/cancel-prune?disk=a%3A%2Fb+c)",
		`"smeshery disk drain a:b --to c --delete"`:   "[Drain (to c delete)](/actions/drain?disk=a%3Ab)",
		`see "smeshery disk list"`:                    "see [Farm](/farm)",
		"name the new disk (--with)":                  "name the new disk",
		"run `smeshery post verify`":                  "run <smeshery post verify>",
		`"smeshery disk"`:                             `"smeshery disk"`,
		"since 2027-01-08 15:04:05 UTC.":              "since {3:04PM}.",
		"2027-01-08T15:04:05Z, 2027-13-08T15:04:05Z":  "{3:04PM}, 2027-13-08T15:04:05Z",
	} {
		var shown strings.Builder
		for _, part := range advice(text) {
			switch {
			case part.Link != "":
				shown.WriteString("[" + part.Text + "](" + part.Link + ")")
			case part.Time != nil:
				shown.WriteString("{" + part.Time.AsTime().Format(time.Kitchen) + "}")
			case part.IsCode:
				shown.WriteString("<" + part.Text + ">")
			default:
				shown.WriteString(part.Text)
			}
		}
		require.Equal(t, expected, shown.String())
	}
}
