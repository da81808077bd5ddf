// Package kind runs Smeshery in kind, a Kubernetes cluster in Docker, for `make kind` and for the tests of the chart
// and the operator. Like a user, it reaches the cluster through kubectl, helm and kubectl smeshery. It uses Docker only
// for what a person does at a server, such as mounting a disk, and for faults.
//
// Each suite has a build tag: -tags e2e,kind,kind_farm runs only the suite kind-farm. Without the tag kind, the package
// has the files of all suites, so that go vet and gopls need no flag. What two suites share is in a file without a tag.
//
// A test creates the cluster and its nodes unless they exist, and leaves them running. So one scenario can be repeated
// with -run. If the programs or the chart have changed, the test first upgrades its nodes. See deploy/kind/README.md.
package kind
