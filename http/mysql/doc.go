// Package mysql serves SQL to MySQL clients, with the users, rights and limits of the HTTP API.
//
// A Server runs one connection per client: signin.go authenticates it, connection.go reads its commands, and query.go,
// prepared.go and load.go answer them. Package protocol owns the bytes. The planner decides what a statement means and
// who may run it. Neither SQL nor values are logged.
package mysql
