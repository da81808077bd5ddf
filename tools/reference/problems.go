package main

import (
	"io/fs"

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
			p.paragraph("### %s\n\n*%s*%s", problem.Name, problem.Severity, delay)
			p.paragraph("- **Meaning:** %s\n- **Diagnosis:** %s\n- **Resolution:** %s",
				prose(problem.Meaning), prose(problem.Diagnosis), prose(problem.Resolution))
		}
	}
	return nil
}
