package console

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// show renders a page for a status. The node has not read any rows.
func show(t *testing.T, name string, status *pb.Status) string {
	n, err := node.New(node.Config{Network: network.Mainnet()}, node.Deps{Now: time.Now})
	require.NoError(t, err)
	c := &Console{Options: Options{Node: n}}
	require.NoError(t, c.parseTemplates())
	status.Time = timestamppb.Now()
	status.NextDeadline = &pb.Deadline{Name: "ATX due", Time: status.Time}
	status.Totals = &pb.Totals{Identities: 1, Eligibilities: new(pb.Eligibilities)}
	f := &frame{
		template: name, URL: httptest.NewRequest(http.MethodGet, "/", nil).URL,
		Snapshot: &monitor.Snapshot{Status: status, FarmView: new(monitor.FarmView)},
		Data:     overviewView{Chart: "[[],[]]"},
	}
	if name == "runbook" {
		f.Data = problems.Catalogue()
	}
	var html strings.Builder
	require.NoError(t, c.templates[name].ExecuteTemplate(&html, "layout.html", f))
	return html.String()
}

func TestOverview_FoldsConsequencesBelowTheirCause(t *testing.T) {
	html := show(t, "overview", &pb.Status{Problems: []*pb.Problem{{
		Critical: true, Summary: "A disk is gone", Resolution: "Run `mount`.", Cost: "It costs 2 SMH a day.",
		Consequences: []*pb.Problem{
			{Summary: "Data is missing", Detail: "a.key has none", Resolution: "Initialize it again."},
			{Summary: "An ATX is late"},
		},
	}}})
	require.Contains(t, html, `<a class="badge bad" href="/">1 problem</a>`)
	require.Regexp(t, `(?s)1 problem needs attention.*A disk is gone.*Run <code>mount</code>.*It costs 2 SMH a day`+
		`.*<details>.*2 consequences.*Data is missing.*a.key has none.*An ATX is late.*</details>`, html)
	require.NotContains(t, html, "Initialize it again", "the advice of a symptom can do harm")
}

func TestOverview_IsWellOnlyWithoutProblemsAndNotices(t *testing.T) {
	require.Equal(t, 2, strings.Count(show(t, "overview", new(pb.Status)), "All is well"), "the badge and the title")

	starting := &pb.Status{
		Notices:  []*pb.Problem{{Critical: true, Summary: "consensus is starting"}},
		Services: []*pb.Service{{Name: "consensus", UnavailableSince: timestamppb.Now()}},
	}
	html := show(t, "overview", starting)
	require.NotContains(t, html, "All is well")
	require.Contains(t, html, `<a class="badge busy" href="/">1 notice</a>`)
	require.Contains(t, html, "consensus is starting")
	trouble := regexp.MustCompile(`class="[^"]*\b(bad|warn)\b[^>]*>`)
	require.Equal(t, []string{
		`class="notice bad outdated" role="alert" hidden>`, `class="notice warn outdated" role="alert" hidden>`,
	}, trouble.FindAllString(html, -1))

	starting.Problems = []*pb.Problem{{Summary: "A worker was lost"}}
	html = show(t, "overview", starting)
	require.Contains(t, html, `<a class="badge warn" href="/">1 problem</a>`)
	require.Regexp(t, `(?s)A worker was lost.*consensus is starting`, html)
}

func TestOverview_InventsNoFiguresBeforeTheFirstReading(t *testing.T) {
	html := show(t, "overview", new(pb.Status))
	require.Contains(t, html, "<dt>Identities</dt><dd>Unknown</dd>")
	require.NotContains(t, html, "0 SMH")
}

func TestRunbook_LinksWhatAProblemCanCause(t *testing.T) {
	html := show(t, "runbook", new(pb.Status))
	for _, problem := range problems.All() {
		_, article, found := strings.Cut(html, `<article id="`+strings.ToLower(problem.Name)+`">`)
		require.True(t, found, problem.Name)
		article, _, _ = strings.Cut(article, "</article>")
		for _, name := range problem.CanCause {
			require.Contains(t, article, `<a href="#`+strings.ToLower(name)+`">`+name+"</a>", problem.Name)
		}
	}
}
