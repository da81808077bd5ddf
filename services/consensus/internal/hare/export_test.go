package hare

import "github.com/smeshery/smeshery/pkg/wire"

// Handles reports whether hare decides the layer, so that nothing else may process it.
func (d *Driver) Handles(layer wire.LayerID) bool { return d.deps.HareLayers.Contains(layer) }
