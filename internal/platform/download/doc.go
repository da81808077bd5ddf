// Package download reads files of many gigabytes over HTTP.
//
// There is no limit for the whole download, only for a server that sends nothing. A connection that breaks is
// replaced, and the download continues at the same byte, unless the file has changed.
//
// In a Reader, offset is the position in the file up to which the caller has read, and at is the position that the
// present response has reached.
package download
