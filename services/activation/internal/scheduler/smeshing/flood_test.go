package smeshing

import "testing"

func TestRegistration_WorksHarderForAFloodedPoET(t *testing.T) {
	t.Parallel()
	p := newSite(t, testNetwork(), 1, 300)
	p.poets[0].ExtraBits = 10
	w := p.start(t, newDB(t), nil, nil)
	w.drive(t, func() bool { return w.published(t) >= 1 })
}
