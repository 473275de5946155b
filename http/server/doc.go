// Package server implements the HTTP API described in docs/http.md.
//
// New builds a Server from a Config and its Dependencies. A request passes through router.go, middleware.go and
// admit.go to a handler. Each resource has a handle_*.go file with its routes and a handler type that has only the
// dependencies it needs; routes.go wires them together.
//
// Besides net/http's goroutine per connection, only package background runs goroutines that outlive a request. Shutdown
// stops them all.
package server
