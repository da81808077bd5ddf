package store

import "io/fs"

// Statement returns sql/NAME.sql of a package's embedded files. It panics if the file does not
// exist.
func Statement(files fs.FS, name string) string {
	text, err := fs.ReadFile(files, "sql/"+name+".sql")
	if err != nil {
		panic(err)
	}
	return string(text)
}
