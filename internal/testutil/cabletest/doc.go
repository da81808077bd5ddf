// Package cabletest provides a TCP proxy for tests, whose connections can break without being closed, as when
// a machine loses power.
package cabletest
