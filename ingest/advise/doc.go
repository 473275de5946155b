// Package advise works out what would make a refused file load.
//
// ProposeMapping pairs a file's unknown headers with a table's unfilled columns. A Diagnosis finds the bad cells of
// every column, where a reject names only the first of its record, and the options or Alterations that would load them.
// Command formats the outcome. Advice is never applied automatically. Nothing here is safe for concurrent use.
package advise
