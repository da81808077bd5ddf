package smesheryv1

import "fmt"

// Text describes the silence as a clause.
func (s *SilentWeight) Text() string {
	return fmt.Sprintf("%.0f%% of the weight that recently voted has been silent since layer %d",
		100*s.GetShare(), s.GetSinceLayer())
}
