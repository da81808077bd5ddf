// Package bundle writes support bundles: zip files that people attach to a report of a fault.
//
// A bundle is safe to share because of what its callers leave out: they add no file of credentials, no environment and
// no command line. The secrets that settings and errors may still quote are in URLs and in connection strings, and
// [Redact] removes those.
package bundle
