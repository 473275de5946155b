// Package portion turns physical plans into pieces of a job: it restricts a plan to some segments, and encodes it for
// the node that runs it and stores its rows.
//
// Test it with: make test PKG=./node
package portion
