package main

// #define POST_TYPES_ONLY
// #include "post.h"
import "C"

// compatible is the version of the interface. Callers require 0.7.
var compatible = C.CString("0.7.13")

func main() {}

//export version
func version() *C.char { return compatible }
