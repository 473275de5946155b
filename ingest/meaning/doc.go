// Package meaning works out what the columns of a laboratory's export hold, from the words of their headings and from
// their values. The set-up of a table, the proposal of a measure and the hints of a refused load all ask it.
//
//	vocabulary.go, heading.go  split a heading into words, and look those up
//	column.go                  describes sampled values
//	roles.go, guess.go         [Assign] the roles of a result: by words that the values bear out, then by values alone
//	mapping.go                 [Map] a file's fields to a table's columns
//	personal.go                finds names, addresses and phone numbers
//	status.go                  knows the words that cancel a result
//
// The position of a column is never evidence. The package has no state and no goroutines.
package meaning
