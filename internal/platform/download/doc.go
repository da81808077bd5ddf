// Package download reads files of many gigabytes over HTTP.
//
// There is no limit for the whole download, only for a server that sends nothing. A connection that breaks is
// replaced, and the download continues at the same byte, unless the file has changed.
package download
