package smeshing

import (
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Coinbase returns the address for ATXs whose PoST proof is not stored yet.
func (s *Smesher) Coinbase() wire.Address { return *s.coinbase.Load() }

// SetCoinbase changes the coinbase of all identities that do not have their own.
func (s *Smesher) SetCoinbase(a wire.Address) { s.coinbase.Store(&a) }

// SetDataOptions changes how data of the supervised identity is initialized from now on. Others use
// the defaults, because two identities must never share a directory.
func (s *Smesher) SetDataOptions(o contract.DataOptions) { s.options.Store(&o) }

// DataOptions returns the options that were set last.
func (s *Smesher) DataOptions() contract.DataOptions { return *s.options.Load() }

func (s *Smesher) dataOptionsFor(id wire.NodeID) contract.DataOptions {
	if !s.isSupervised(id) {
		return contract.DataOptions{}
	}
	return s.DataOptions()
}

// isSupervised reports whether an identity smeshes only after its operator starts it (spec 04
// §6.5).
func (s *Smesher) isSupervised(id wire.NodeID) bool { return s.deps.Name(id) == keyfile.LocalName }

// Smeshing reports whether identities smesh, including the supervised one.
func (s *Smesher) Smeshing() bool { return s.running.Load() && !s.supervisedPaused.Load() }

// PauseSupervised keeps the worker of the supervised identity from starting until SetSmeshing is called.
func (s *Smesher) PauseSupervised() { s.supervisedPaused.Store(true) }

// IsSupervisedPaused reports whether the supervised identity waits for its operator to start it.
func (s *Smesher) IsSupervisedPaused() bool { return s.supervisedPaused.Load() }

func (s *Smesher) isPaused(id wire.NodeID) bool {
	return s.supervisedPaused.Load() && s.isSupervised(id)
}

// SetSmeshing stops all workers, or lets them resume.
func (s *Smesher) SetSmeshing(on bool) {
	s.supervisedPaused.Store(false)
	s.running.Store(on)
	s.Notify()
}
