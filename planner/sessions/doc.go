// Package sessions encodes the state that a client carries between statements: session variables, user variables and
// prepared statements.
//
// Nodes store none of it. The client receives a [State] as a token and sends it back, so any node can serve the next
// statement, even after a restart. A token is checksummed but not signed, because it grants no privileges: a forged one
// achieves nothing that SET and PREPARE could not.
//
// A State is immutable once packed and is safe for concurrent reads.
package sessions
