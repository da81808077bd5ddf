package sha256x

// Portable returns the engine that runs on every processor.
func Portable() Engine { return Engine{} }
