// Package literal parses the sizes, times and numbers that users type into files, flags and forms. It refuses a value
// that has two readings, and the error shows how to write each of them.
package literal
