// Package sourcelist reads the platform's list of hospitals from a file that a steward has exported or typed.
//
// [Read] opens the file as a load would, and recognizes its columns by their headings. It stores nothing; the list
// itself is in package raft/sources.
package sourcelist
