// Package permit decides what a principal may do with tables and deliveries outside SQL. The Loader and the HTTP API
// both ask a [Caller], so they cannot disagree. [Owner] marks work that outlives its request.
//
// What the principal may not see is reported exactly like something that does not exist. What it sees but may not
// change is refused with the reason.
//
// Test it with: make test PKG=./http/server
package permit
