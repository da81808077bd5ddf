// Package configfile parses configuration files in JSON, YAML and TOML, in time that is linear in their size.
//
// Keys ignore case, and a key with dots is a path. A key that occurs twice is an error, and so is a value that would be
// converted to something other than what the file says. Errors name the line.
package configfile
