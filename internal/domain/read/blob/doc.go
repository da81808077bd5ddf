// Package blob reads the bytes of stored objects in parts, so that large ones need little memory.
package blob
