//go:build !linux

package post

func newScratch(words int) scratch { return make(scratch, words) }
