// Package parallel spreads work over the processor's cores.
package parallel
