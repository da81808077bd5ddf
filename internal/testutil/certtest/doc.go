// Package certtest creates certificate authorities for tests of mutual TLS.
package certtest
