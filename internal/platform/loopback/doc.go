// Package loopback tells the addresses of this machine from others, without asking a name server.
package loopback
