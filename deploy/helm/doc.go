// Package helm has the tests of the charts that need no cluster. They require helm and
// bin/smeshery, and so the build tag "helm": run them with `make e2e SUITE=chart`.
package helm

//go:generate go run ../../tools/chartgen smeshery/versions.txt
