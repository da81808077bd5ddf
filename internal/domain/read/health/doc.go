// Package health reads the signs of life of all services, and the lock that holds them up, for operators.
package health
