// Package inventory lists the metrics of all services, for the reference and for the tests of dashboards and alerts.
// Services declare their metrics when they start, so it runs them.
package inventory
