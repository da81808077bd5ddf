package tasks

import (
	"testing"

	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/testutil/leaktest"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// Package storage tests the queue together with its inventory.

var schema = store.Schema{Name: "activation", Parts: []store.Part{lease.Part(), db.Part()}}

func TestMain(m *testing.M) { leaktest.Main(m) }
