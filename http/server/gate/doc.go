// Package gate applies permissions and limits to the HTTP API.
//
// Every route states a [Rule], which runs before its handler and before the body is read. A rule settles who may use
// the route at all. Which deliveries a request may touch is decided by raft/access/permit, and SQL by the planner. The
// functions in view.go reduce the remaining resources to the caller's share. [Writer] limits the bytes of results,
// and [Revocable] ends them with the rights behind them.
//
// Test it with: make test PKG=./http/server
package gate
