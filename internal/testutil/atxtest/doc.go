// Package atxtest has the types of the vectors for received ATXs (spec 04 §24), which the tests of pkg/atx
// and of activation use.
//
// It does not import pkg/atx, whose tests are in the same package.
package atxtest
