// Package accounts has the HTTP handlers for signing in and for managing users, roles, grants, tokens and sessions.
//
// Handlers.Routes describes them for the server's route table, which adds the middleware and encodes their results. The
// handlers only translate JSON: http/auth and raft/access make the decisions. They start no goroutines.
package accounts
