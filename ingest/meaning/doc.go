// Package meaning works out what the columns of a laboratory's export hold, from the words of their headings and from
// their values. The set-up of a table, the proposal of a measure and the hints of a refused load all ask it.
//
//	heading.go                 compares headings by their words, which package word knows
//	column.go                  describes sampled values
//	roles.go, guess.go         [Assign] the roles of a result: by words that the values bear out, then by values alone
//	judge_*.go                 let the cells overrule a heading, one role in each file
//	doubt.go                   lists what a person must decide
//	findings.go                knows results that are words
//	wide*.go, unit.go          find the tests of a file that has a column for each, and their units
//	namesakes.go               pairs a file's fields with a table's columns that have no role
//	personal.go                finds names, addresses and phone numbers
//	status.go                  knows the words that cancel a result
//
// The position of a column is no evidence, except for the unit beside a test of a wide file. The package has no state
// and no goroutines.
package meaning
