// Package debian tests the systemd units of the Debian package.
package debian
