// Package jsonlines has the files beside the keys that repair a table. Such a file has one value on each line, as JSON,
// and only grows. A line that is damaged, as by a crash, is skipped.
package jsonlines
