// Package gatewaytest configures gateways for tests.
package gatewaytest
