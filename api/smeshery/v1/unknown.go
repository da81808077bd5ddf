package smesheryv1

// The parts of a status, each of which can be Unknown.
const (
	PartPeers    = "sync and peers"
	PartLayers   = "layers and services"
	PartSettings = "smeshing settings"
	PartFarm     = "identities, disks and income"
)

// UnknownPart returns why a part could not be read; nil if it was read.
func (s *Status) UnknownPart(part string) *Unknown {
	for _, unknown := range s.GetUnknown() {
		if unknown.Part == part {
			return unknown
		}
	}
	return nil
}

// HasValues reports whether the status has values of a part, which may be old.
func (s *Status) HasValues(part string) bool {
	unknown := s.UnknownPart(part)
	return unknown == nil || unknown.Read != nil
}
