package opencl

// firstGap is the gap at which the search compares loops and layouts first. It suits most GPUs better than 1, with
// which their memory holds too few of mainnet's labels to keep them busy.
const firstGap = 2

// trial returns the speed of a variant, or 0 if it fails. isLast ends the search.
type trial func(Variant) (speed float64, isLast bool)

// variantSearch has the results of the trials so far.
type variantSearch struct {
	try     trial
	speeds  map[Variant]float64
	best    Variant
	isEnded bool
}

// searchVariants returns the fastest variant that it has tried, and false if none works. It varies one thing at a time:
// the loop and the layout, the work-group size, the gap, and then the first two again. That takes at most 23 of the 162
// trials that all combinations would need on a GPU.
func searchVariants(device *Device, try trial) (best Variant, found bool) {
	s := &variantSearch{try: try, speeds: make(map[Variant]float64), best: untuned}
	s.tryEach(device.variantsWithGap(firstGap))
	s.tryEach(device.withEachGroupSize(s.best))
	s.tryGaps(s.best)
	for _, v := range device.variantsWithGap(s.best.Gap) {
		v.GroupSize = s.best.GroupSize
		s.speed(v)
	}
	s.tryEach(device.withEachGroupSize(s.best))
	return s.best, s.speeds[s.best] > 0
}

func (s *variantSearch) tryEach(variants []Variant) {
	for _, v := range variants {
		s.speed(v)
	}
}

func (s *variantSearch) tryGaps(v Variant) {
	for _, gap := range gaps {
		v.Gap = gap
		speed := s.speed(v)
		isFarBeyondBest := gap > s.best.Gap && speed > 0 && speed < s.speeds[s.best]/2
		if isFarBeyondBest {
			return // larger gaps are slower still
		}
	}
}

// speed tries a variant, unless its speed is known or the search has ended.
func (s *variantSearch) speed(v Variant) float64 {
	if known, tried := s.speeds[v]; tried || s.isEnded {
		return known
	}
	speed, isLast := s.try(v)
	if speed > s.speeds[s.best] {
		s.best = v
	}
	s.speeds[v] = speed
	s.isEnded = isLast
	return speed
}
