// Package protocol reads and writes the server's side of MySQL's client/server protocol, version 4.1 and later. It
// knows nothing of SQL or users. Start with Conn; rows.go is the hot path.
//
// Vitess has such a server too. It is not used because it reads packets of any size before authentication, does not
// offer LOAD DATA LOCAL, and takes rows only as slices of text values.
//
// No type here is safe for concurrent use.
package protocol
