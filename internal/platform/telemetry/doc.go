// Package telemetry has the logger, the metrics registry and the admin server of services.
//
// Each instance of a service receives its own logger and registry as dependencies; there are
// no global ones. So several instances can run in one process.
//
//	GET /metrics        metrics in the text format of Prometheus
//	GET /healthz        200, or 503 if the process should be restarted
//	GET /readyz         200 if all parts are ready, otherwise 503 with the reasons
//	GET /graceful-shutdown
//	                    200 once it is the right moment to stop the process
//	GET /debug/pprof/…  profiles, if enabled
//
// The admin server has no authentication. By default it listens on the loopback address.
//
// A process that keeps running writes its log through an Output, so that logging never blocks. A warning or an
// error that keeps coming is written only twice a minute.
//
// Keys of log attributes are constants of this package, so that they are the same in all
// services. Metrics have the name smeshery_<service>_<thing>_<unit>[_total], with base units.
// Their labels never have ids of identities, peers or objects.
package telemetry
