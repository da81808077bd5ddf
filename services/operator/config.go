package main

import (
	"errors"
	"flag"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/services/operator/internal/node"
)

// config has the flags, which the chart sets.
type config struct {
	namespace, keyNamespace, workerNamespace, release, namePrefix, transferSecret, listener string

	node         node.Node
	certificates []string
}

func parseFlags() (*config, error) {
	c := new(config)
	required := []struct {
		value       *string
		name, usage string
	}{
		{&c.namespace, "namespace", "namespace of the node and its resources"},
		{&c.keyNamespace, "key-namespace", "namespace that holds only the identities' Secrets"},
		{&c.workerNamespace, "worker-namespace", "namespace of the worker pods"},
		{&c.release, "release", "spec.release of the resources to reconcile"},
		{&c.namePrefix, "name-prefix", "name prefix of the chart's objects"},
		{&c.node.Address, "api", "address of the node's private API, as HOST:PORT"},
		{&c.node.TLS.ServerName, "api-server-name", "host name for which the node's certificate must be valid"},
		{&c.node.TLS.CAFile, "ca-cert", "CA certificate file for verifying the node"},
		{&c.node.TLS.CertFile, "cert", "the operator's certificate file"},
		{&c.node.TLS.KeyFile, "key", "the operator's private key file"},
		{&c.transferSecret, "key-transfer-secret-file", "key-transfer secret file, with the same secret as activation"},
	}
	for _, f := range required {
		flag.StringVar(f.value, f.name, "", f.usage)
	}
	flag.Func("check-certificate", "file DIR/SECRET/ENTRY whose expiry is reported; may be repeated",
		func(path string) error {
			c.certificates = append(c.certificates, path)
			return nil
		})
	flag.StringVar(&c.listener, "metrics-listener", "127.0.0.1:9090", "address of the metrics and health endpoints")
	flag.DurationVar(&c.node.Interval, "interval", 5*time.Second, "retry interval; pods are checked twice per interval")
	flag.Parse()

	var problems []error
	for _, f := range required {
		if *f.value == "" {
			problems = append(problems, fmt.Errorf("--%s is missing: %s", f.name, f.usage))
		}
	}
	if c.node.Interval < 100*time.Millisecond {
		problems = append(problems, fmt.Errorf("--interval is %s, expected at least 100ms", c.node.Interval))
	}
	if flag.NArg() > 0 {
		problems = append(problems, fmt.Errorf("unexpected argument %q", flag.Arg(0)))
	}
	return c, errors.Join(problems...)
}
