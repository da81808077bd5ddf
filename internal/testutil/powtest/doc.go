// Package powtest shares one RandomX among the tests of a package. Opening it takes a second and a hash takes some
// milliseconds, and most tests ask for the same hashes and solutions as others. So it caches both.
package powtest
