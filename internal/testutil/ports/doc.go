// Package ports reserves loopback ports for servers whose address must be known before they start.
package ports
