// Package infile translates LOAD DATA to an upload: Request reads the clauses, and Attach adds the file. What the
// statement leaves open is detected, as for any upload.
package infile
