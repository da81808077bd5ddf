// Package poetclient is an HTTP client for a PoET server and its certifier. It sends the
// messages of package rest, and retries by the rules of spec 03 §14.2 and §15.1.
//
// Each Client has its own connections and slots for requests, and limits the size of replies and the
// rate of requests that fail. So one server cannot delay the requests to another. The caller caches
// replies, stores certificates and selects PoETs.
package poetclient
