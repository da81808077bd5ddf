// Package consensus has the queries of other services on consensus's tables: its progress, and
// layers as users see them.
package consensus
