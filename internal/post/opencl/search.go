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
// the loop and the layout, then the gap, and then the loop and the layout again. That takes at most 19 of the 54 trials
// that all variants of a GPU would need.
func searchVariants(device *Device, try trial) (best Variant, found bool) {
	s := &variantSearch{try: try, speeds: make(map[Variant]float64), best: untuned}
	s.tryEach(device.variantsWithGap(firstGap))
	s.tryGaps(s.best)
	s.tryEach(device.variantsWithGap(s.best.Gap))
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
