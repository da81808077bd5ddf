// Package pagecache caches cursors: the keys at which pages of lists ended. A client that
// pages by offsets then gets each page from the key before it, as if it had sent that
// key, and no row is skipped by counting.
//
// A cursor is valid for one version of the rows. The caller states the version that it
// reads, and cursors of other versions are dropped. So the cache never changes a page.
//
// The cache has the 256 lists and, of each, the 64 cursors that were used last.
package pagecache
