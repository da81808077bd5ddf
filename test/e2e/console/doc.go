// Package console tests the web console in Chromium, on prepared rows and on live nodes. It also takes the pictures
// of the documentation. `make e2e SUITE=console` runs it.
package console
