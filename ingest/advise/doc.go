// Package advise works out what would make a refused file load.
//
// A Diagnosis finds the bad cells of every column, where a reject names only the first of its record, and the options
// or Alterations that would load them. It drops an option that would change another column.
// Command formats the outcome. Advice is never applied automatically. Nothing here is safe for concurrent use.
//
// Test it with: make test PKG=./ingest
package advise
