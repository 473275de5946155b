// Package conversion holds a mapping table in the form in which a plan carries it.
//
// [Build] encodes the rows as a [Map], which a node searches without decoding it. [Map.Convert] must agree with the
// joins of a standard view, which raft/measure writes. The package runs no goroutines.
package conversion
