// Package confinetest runs a test in a process of its own, and puts that process under the restrictions of a hardened
// machine. They are the real ones of Linux, need no privileges, and cannot be lifted again.
package confinetest
