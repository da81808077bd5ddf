package protobuf

import "time"

// seconds has the fields of both google.protobuf.Timestamp and google.protobuf.Duration.
type seconds struct{ whole, nanos int64 }

// Fields implements Message.
func (s *seconds) Fields(c *Coder) {
	Single(c, Field{Number: 1, Name: "seconds"}, &s.whole, Int)
	Single(c, Field{Number: 2, Name: "nanos"}, &s.nanos, Int)
}

// Time codes a google.protobuf.Timestamp, which it decodes in UTC.
func Time(c *Coder, v *time.Time) {
	const first, last = -62135596800, 253402300799 // of the years 1 to 9999
	var s seconds
	if !c.decoding {
		s = seconds{v.Unix(), int64(v.Nanosecond())}
	}
	c.nested(&s)
	badSeconds := s.whole < first || s.whole > last
	badNanos := s.nanos < 0 || s.nanos >= int64(time.Second)
	if badSeconds || badNanos {
		c.malformed("time of %d s and %d ns is out of range", s.whole, s.nanos)
	} else if c.decoding {
		*v = time.Unix(s.whole, s.nanos).UTC()
	}
	c.zero = v.IsZero()
}

// Duration codes a google.protobuf.Duration.
func Duration(c *Coder, v *time.Duration) {
	split := func(d time.Duration) seconds { return seconds{int64(d / time.Second), int64(d % time.Second)} }
	if !c.decoding {
		c.nested(new(split(*v)))
		return
	}
	var s seconds
	c.nested(&s)
	if *v = time.Duration(s.whole)*time.Second + time.Duration(s.nanos); split(*v) != s {
		c.malformed("duration of %d s and %d ns is out of range", s.whole, s.nanos)
	}
}
