// Package slicesx has the functions on slices that the standard library lacks.
package slicesx
