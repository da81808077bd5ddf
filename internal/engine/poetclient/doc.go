// Package poetclient is an HTTP client for PoET servers and certifiers. It sends the
// messages of package rest, retries by the rules of spec 03 §14.2 and §15.1, and limits
// the size of responses. It has no state besides its connections; the caller caches and
// stores certificates and selects PoETs.
package poetclient
