//go:build e2e

package needs

const e2e = true
