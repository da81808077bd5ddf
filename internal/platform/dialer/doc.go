// Package dialer opens TCP connections that notice within some 25 seconds when the
// other machine is dead: it lost its power or its network, and closed nothing. By
// default that takes a quarter of an hour, in which requests hang.
package dialer
