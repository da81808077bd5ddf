package ripemd256

// Sum returns the hash of msg.
func Sum(msg []byte) [Size]byte { return Finish(Initial(), 0, msg) }
