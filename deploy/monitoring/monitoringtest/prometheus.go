package monitoringtest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

const config = `global:
  scrape_interval: 1s
  scrape_timeout: 1s
  evaluation_interval: 1s
rule_files: [%q]
scrape_configs:
  - job_name: smeshery
    static_configs:
      - targets: [%s]
`

// Start starts a Prometheus with its data in dir, which evaluates a rule file and scrapes targets
// (host:port) every second.
func Start(ctx context.Context, dir, rules string, targets ...string) (*Server, error) {
	rules, err := filepath.Abs(rules)
	if err != nil {
		return nil, err
	}
	quoted := make([]string, len(targets))
	for i, t := range targets {
		quoted[i] = fmt.Sprintf("%q", t)
	}
	return startPrometheus(ctx, dir, fmt.Appendf(nil, config, rules, strings.Join(quoted, ", ")))
}

// StartWithSamples starts a Prometheus with its data in dir, which has only the given samples. Each line of samples has
// a series, a value, and a Unix time in seconds.
func StartWithSamples(ctx context.Context, dir, samples string) (*Server, error) {
	file := filepath.Join(dir, "samples.txt")
	if err := os.WriteFile(file, []byte(samples+"# EOF\n"), 0o600); err != nil {
		return nil, err
	}
	out, err := Promtool(ctx, "tsdb", "create-blocks-from", "openmetrics", file, filepath.Join(dir, "data"))
	if err != nil {
		return nil, fmt.Errorf("store samples: %w: %s", err, out)
	}
	return startPrometheus(ctx, dir, nil)
}

func startPrometheus(ctx context.Context, dir string, config []byte) (*Server, error) {
	file := filepath.Join(dir, "prometheus.yml")
	if err := os.WriteFile(file, config, 0o600); err != nil {
		return nil, err
	}
	return launch(ctx, "prometheus", "--config.file="+file, "--storage.tsdb.path="+filepath.Join(dir, "data"))
}

// StartAlertmanager starts an Alertmanager without a cluster, with its data in dir.
func StartAlertmanager(ctx context.Context, dir string, config []byte) (*Server, error) {
	file := filepath.Join(dir, "alertmanager.yml")
	if err := os.WriteFile(file, config, 0o600); err != nil {
		return nil, err
	}
	return launch(ctx, "prometheus-alertmanager",
		"--config.file="+file, "--storage.path="+dir, "--cluster.listen-address=")
}

// Promtool runs promtool and returns its output.
func Promtool(ctx context.Context, args ...string) (string, error) {
	program, err := find("promtool")
	if err != nil {
		return "", err
	}
	out, err := exec.CommandContext(ctx, program, args...).CombinedOutput()
	return string(out), err
}
