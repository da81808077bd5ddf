// Package gospacemesh has what the interop checks and the benchmark both ask of the real go-spacemesh program.
package gospacemesh
