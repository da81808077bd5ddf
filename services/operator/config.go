package main

import (
	"errors"
	"flag"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/services/operator/internal/pool"
)

// config has the flags, which the chart sets.
type config struct {
	namespace, release, database, listener string

	interval time.Duration
	bus      bus.Config
	workers  pool.Config
}

func parseFlags() (*config, error) {
	c := &config{bus: bus.Config{Service: contract.OperatorService}}
	required := []struct {
		value       *string
		name, usage string
	}{
		{&c.namespace, "namespace", "namespace of the node and its resources"},
		{&c.release, "release", "spec.release of the resources to reconcile"},
		{&c.database, "database", "URL of the node's Postgres, without a user"},
		{&c.bus.URL, "nats", "URLs of the node's NATS servers"},
		{&c.bus.Credentials, "nats-credentials", "directory with operator.nk"},
		{&c.workers.Template, "worker-template", "name of the PodTemplate of workers"},
		{&c.workers.OpenCLImage, "opencl-image", "image of workers with OpenCL devices"},
		{&c.workers.LowPriority, "low-priority", "PriorityClass of workers that give way to proofs"},
	}
	for _, f := range required {
		flag.StringVar(f.value, f.name, "", f.usage)
	}
	flag.StringVar(&c.bus.RootCAs, "nats-tls-ca-cert", "", "authority of the NATS servers' certificates")
	flag.Func("certificate-secret", "Secret with certificates whose expiry pools report; may be repeated", func(name string) error {
		c.workers.CertificateSecrets = append(c.workers.CertificateSecrets, name)
		return nil
	})
	flag.StringVar(&c.listener, "metrics-listener", "127.0.0.1:9090", "address for metrics and health")
	flag.DurationVar(&c.interval, "interval", 5*time.Second, "pause between reads of the node's identities")
	flag.Parse()

	var problems []error
	for _, f := range required {
		if *f.value == "" {
			problems = append(problems, fmt.Errorf("--%s is missing: %s", f.name, f.usage))
		}
	}
	if c.interval < 100*time.Millisecond {
		problems = append(problems, fmt.Errorf("--interval is %s, expected at least 100ms", c.interval))
	}
	if flag.NArg() > 0 {
		problems = append(problems, fmt.Errorf("unexpected argument %q", flag.Arg(0)))
	}
	return c, errors.Join(problems...)
}
