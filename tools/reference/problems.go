package main

import (
	"fmt"
	"io/fs"
	"strings"

	"github.com/smeshery/smeshery/deploy/monitoring"
	"github.com/smeshery/smeshery/internal/domain/problems"
)

func runbook(p *page, _ fs.FS) error {
	for _, g := range append(problems.Catalogue(), monitoring.External()) {
		p.paragraph("## %s", g.Title)
		for _, problem := range g.Problems {
			delay := ""
			if problem.For > 0 {
				delay = ", after " + problem.For.String()
			}
			if problem.Transient {
				delay += ", and a notice until then"
			}
			p.paragraph("### %s\n\n*%s*%s", problem.Name, problem.Severity, delay)
			p.paragraph("- **Meaning:** %s\n- **Diagnosis:** %s\n- **Resolution:** %s",
				prose(problem.Meaning), prose(problem.Diagnosis), prose(problem.Resolution))
			if len(problem.CanCause) > 0 {
				p.paragraph("It can cause %s.", linksTo(problem.CanCause))
			}
		}
	}
	return nil
}

func linksTo(names []string) string {
	links := make([]string, len(names))
	for i, name := range names {
		links[i] = fmt.Sprintf("[%s](#%s)", name, strings.ToLower(name))
	}
	return strings.Join(links, ", ")
}
