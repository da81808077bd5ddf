// Package rowfile reads and writes the rows of a history in files, whatever their format is.
//
// Fields are the raw values of one row, by the column names of recordings. The functions Read… validate them, and
// return a type of package history. A format of SQLite files is described by a Layout, which has a Table for each kind
// of row. When a Database is opened, each Table becomes a Query for the columns that this file really has. To write a
// NewFile, a format gives an Encoder, which inserts each row through a Writer.
//
// Invariants:
//   - A database is opened read-only, and no files are created next to it.
//   - A missing column, an invalid value or a row out of order is a *history.Error with the table and the column.
//   - A file that is written gets its name only when it is complete.
package rowfile
