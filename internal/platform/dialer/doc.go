// Package dialer opens TCP connections that notice within some 25 seconds when the
// other machine is dead: it lost its power or its network, and closed nothing. By
// default that takes a quarter of an hour, in which requests hang.
//
// Transport is for the HTTP clients of processes that run for years, during which servers move and CAs are replaced.
package dialer
