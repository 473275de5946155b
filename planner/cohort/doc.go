// Package cohort turns a question about patients into SQL.
//
// A [Cohort] is a list of criteria, each of which keeps the patients who have certain rows, or those who have not.
// Criteria can be alternatives, and one can give each patient an [Index] event.
//
// A [Reader] compiles it to a [Plan], whose statements run like any other, with the rights of whoever asks. A saved
// cohort holds its criteria and no patient. The package has no state and no goroutines.
//
// Test it with: make test PKG=./node
package cohort
