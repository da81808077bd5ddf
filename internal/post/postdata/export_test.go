package postdata

// Status of a directory (spec 02 §5.1).
type Status string

// The states.
const (
	StatusNotStarted   Status = "NotStarted"
	StatusStarted      Status = "Started"
	StatusInitializing Status = "Initializing"
	StatusCompleted    Status = "Completed"
	StatusError        Status = "Error"
)

// Status returns the state of the initialization. It may be called during Run.
func (s *Session) Status() Status {
	if s.running.Load() {
		return StatusInitializing
	}
	f, err := s.opts.Dir.open()
	if err != nil {
		return StatusError
	}
	defer f.close()
	switch labels, err := f.countLabels(); {
	case err != nil:
		return StatusError
	case labels == 0:
		return StatusNotStarted
	case labels == s.layout.Labels:
		return StatusCompleted
	default:
		return StatusStarted
	}
}

// Position returns the index after the last label that is on disk, in the range of
// files of the run.
func (s *Session) Position() uint64 { return s.position.Load() }
