// Package waitcmd has the command wait, which probes URLs until their servers are ready.
package waitcmd
