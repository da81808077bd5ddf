// Package workertest gives workers their credentials in tests that run no node.
package workertest
