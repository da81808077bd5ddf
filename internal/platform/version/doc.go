// Package version returns the release and the commit of the running program. The source
// depends on how it was built:
//
//	make build             the linker's flags
//	go build, go install   the build info of the Go tools; the module's version
//	a tarball without git  archive.txt, which git archive fills in
//	none of them           the hash of the executable
package version
