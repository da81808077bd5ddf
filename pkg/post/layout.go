package post

// Layout describes how labels are distributed over files (spec 02 §3.1).
type Layout struct {
	Labels        uint64 // in all files
	LabelsPerFile uint64 // in all files but the last
	Files         uint64
}

// NewLayout derives the layout; ok is false for invalid sizes (no labels, files too
// small for a label, labels or bytes that exceed 64 bits).
func NewLayout(labelsPerUnit uint64, numUnits uint32, maxFileSize uint64) (l Layout, ok bool) {
	labels, fits := NumLabels(numUnits, labelsPerUnit)
	perFile := maxFileSize / LabelSize
	empty := labels == 0 || perFile == 0
	overflows := !fits || labels > (1<<64-1)/LabelSize
	if empty || overflows {
		return Layout{}, false
	}
	files := (labels-1)/perFile + 1
	return Layout{Labels: labels, LabelsPerFile: perFile, Files: files}, true
}

// InFile returns the number of labels of file k.
func (l Layout) InFile(k uint64) uint64 {
	if k >= l.Files {
		return 0
	}
	return min(l.LabelsPerFile, l.Labels-k*l.LabelsPerFile)
}

// FirstOf returns the index of the first label of file k.
func (l Layout) FirstOf(k uint64) uint64 { return k * l.LabelsPerFile }
