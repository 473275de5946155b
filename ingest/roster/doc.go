// Package roster reads lists of people, such as cohorts and opt-outs.
//
// A [Change] follows the rows that a load or a statement brings to a list, and says what they do to it. [OptOuts] keeps
// the platform's list in memory for the queries of a node. A [Carry] keeps patients on their lists when their numbers
// change. A [SimilarSearch] finds the stored numbers that a mistyped wish may mean, and [Spellings] keeps them on the
// list. The package runs no goroutines.
package roster
