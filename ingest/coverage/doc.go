// Package coverage compares the deliveries that a table expects with the ones it has.
//
// An Expectation, stored as a catalog document, lists sources, periods and a deadline. Report checks it against a
// snapshot, slot by slot. All functions are pure.
package coverage
