package main

import (
	"context"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/deploy/monitoring/inventory"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
)

func metrics(p *page, _ fs.FS) error {
	all, err := listMetrics(context.Background())
	if err != nil {
		return err
	}
	sections := make(map[string][]inventory.Metric)
	shared := sharedMetrics(all)
	for _, m := range all {
		if service, generic := serviceOf(m); len(shared[generic]) < 2 {
			sections[service] = append(sections[service], m)
		}
	}
	metricsTable(p, "## Every process", sections[""])
	for _, service := range slices.Sorted(maps.Keys(sections)) {
		if service != "" && service != spacemesh {
			metricsTable(p, "## The service "+service, sections[service])
		}
	}
	sharedTable(p, shared)
	p.introduce("metrics-spacemesh")
	metricsTable(p, "These metrics exist:", sections[spacemesh])
	return nil
}

func metricsTable(p *page, heading string, all []inventory.Metric) {
	p.paragraph("%s", heading)
	p.table("metric", "type", "labels", "meaning")
	for _, m := range all {
		p.row(code(m.Name), m.Type, code(m.Labels...), prose(m.Help))
	}
}

func sharedTable(p *page, shared map[string][]inventory.Metric) {
	p.paragraph("## Several services\n\n`SERVICE` stands for the name of a service, with `_` instead of `-`.")
	p.table("metric", "type", "labels", "meaning", "services")
	for _, generic := range slices.Sorted(maps.Keys(shared)) {
		if copies := shared[generic]; len(copies) > 1 {
			services := slicesx.Map(copies, func(m *inventory.Metric) string {
				service, _ := serviceOf(*m)
				return service
			})
			m := copies[0]
			p.row(code(strings.Fields(generic)[0]), m.Type, code(m.Labels...), prose(m.Help),
				strings.Join(services, ", "))
		}
	}
}

// sharedMetrics groups metrics that differ only in their service, such as the metrics of the bus.
func sharedMetrics(all []inventory.Metric) map[string][]inventory.Metric {
	out := make(map[string][]inventory.Metric)
	for _, m := range all {
		_, generic := serviceOf(m)
		out[generic] = append(out[generic], m)
	}
	return out
}

const spacemesh = "spacemesh"

// serviceOf returns the service in a metric's name, and the name without that service, followed by the help.
func serviceOf(m inventory.Metric) (service, generic string) {
	for _, service := range append(node.Services(), "gpu-worker") {
		if rest, ok := strings.CutPrefix(m.Name, "smeshery_"+strings.ReplaceAll(service, "-", "_")); ok {
			return service, "smeshery_SERVICE" + rest + " " + m.Help
		}
	}
	if prefix, _, _ := strings.Cut(m.Name, "_"); prefix != "smeshery" {
		return prefix, m.Name
	}
	return "", m.Name
}

// listMetrics runs all services on a temporary Postgres.
func listMetrics(ctx context.Context) ([]inventory.Metric, error) {
	dir, err := os.MkdirTemp("", "reference")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	if err := os.Chmod(dir, 0o711); err != nil { // for root, Postgres runs as another user
		return nil, err
	}
	server, err := postgres.Start(ctx, postgres.Config{
		Dir: filepath.Join(dir, postgres.Dir), Settings: map[string]string{"fsync": "off"},
	})
	if err != nil {
		return nil, err
	}
	defer server.Stop(ctx)
	url := server.URL(server.Database())
	if err := store.Migrate(ctx, url, node.Schemas()...); err != nil {
		return nil, err
	}
	return inventory.List(ctx, url, dir)
}
