// Package textfile reads the text files that users bring, however their editor or shell has saved them: as UTF-8, or
// as UTF-8 or UTF-16 with a byte order mark. Each read has a size limit.
//
// Errors name the file and the line. They never quote its content, which may be a secret.
package textfile
