// Package clocktest has a clock that changes only when a test moves it.
package clocktest
