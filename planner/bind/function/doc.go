// Package function binds scalar calls and casts, and translates the functions of other SQL dialects into the built-ins
// of storage/expr. It does not resolve names: it works on bare syntax or on arguments that are already bound.
//
// Start with Binder.BindCall. A function of another dialect is defined in one of three ways:
//
//   - as a macro, one line of SQL in macros.txt;
//   - in Go, if the expansion depends on the arguments (sqlserver.go, clickhouse.go);
//   - for aggregates, as a rewrite of the syntax (aggregate.go).
//
// Later stages see only the expansion, so rules, pruning and other nodes need no changes. The warnings*.go files flag
// calls whose meaning differs between engines. All lists every function with its example from examples.txt.
//
// A Binder serves one goroutine.
//
// Test it with: make test PKG=./bench/conformance
package function
