// Package vfs abstracts the file system calls that durability depends on, so that tests can fail any of them or cut the
// power between two. [OS] is the real implementation. An [FS] is safe for concurrent use.
//
// Test it with: make test PKG=./storage
package vfs
