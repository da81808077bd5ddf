// Package monitoringtest runs the queries of dashboards and alerts in a real Prometheus, and sends alerts to a real
// Alertmanager.
//
// Start starts a Prometheus that scrapes live processes, and StartWithSamples a Prometheus with made-up series. Servers
// listen on a random port of the loopback address. Panels, Rules and Evaluate work with any Prometheus.
package monitoringtest
