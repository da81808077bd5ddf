// Package health reads the signs of life of all services in one query, for operators.
package health
