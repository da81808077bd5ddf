// Package settest generates large active sets for tests.
package settest
