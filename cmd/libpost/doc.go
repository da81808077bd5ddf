//go:build cgo

// Command libpost is a C library for Proof of Space-Time, with the binary interface of Spacemesh's
// libpost (spec 02 §11). `make libpost` builds it; post.h describes it.
//
// Each function converts its arguments and calls pkg/post or a package below it. C code holds addresses
// without content instead of Go objects (see objects), so that freed and foreign ones are detected. A panic
// never leaves the library: the function returns its error (see recovered).
package main
