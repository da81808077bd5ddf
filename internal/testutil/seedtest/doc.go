// Package seedtest creates databases with the initial state of the API vectors: the rows that the services
// would have written.
//
// It is not below services/, because it needs the schemas of several services.
package seedtest
