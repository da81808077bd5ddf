// Package cache makes the caches of golang-lru, whose sizes are constants here.
package cache
