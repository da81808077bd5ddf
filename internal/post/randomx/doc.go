// Package randomx computes RandomX v1 hashes with Debian's librandomx (spec 02
// §12).
//
// The library is loaded at run time, so programs that never check a pow do not need it. The
// others call Config.Inspect and Lazy.SelfTest at their start (docs/design/services.md). If the library is missing,
// the error is ErrUnavailable, which names the Debian package.
// With the build tag static it is linked in instead, and the linker must be
// given librandomx.a, as deploy/images/compile does.
//
// A Hasher has one cache (light, 256 MiB) or one dataset (fast, 2080 MiB) and a fixed
// number of virtual machines of about 2 MiB. It is safe for concurrent use; callers
// wait while all machines are in use.
//
// A Lazy opens its light and its fast Hasher on demand. A regular review closes those that were unused for long;
// with an idle time of 0 they stay open. A pow is a number whose hash must be below a difficulty.
package randomx
