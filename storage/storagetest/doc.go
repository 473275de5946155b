// Package storagetest provides fixtures for tests of the store and its users: a small table with rows, an in-memory
// file system with fault injection ([Disk]), and a real one whose power can be cut ([LoopDisk]).
//
// Test it with: make test PKG=./storage
package storagetest
