// Package dashboard checks the dashboards that package saved stores, and writes the first one for a table of results.
// It also keeps the cards that name a patient from readers who do not read identifiers.
//
// It runs nothing. The console sends each card as a read-only query of its reader, with the state of the filter bar as
// planner.Request.Filters. The package has no state and no goroutines.
//
// Test it with: make test PKG=./http/server
package dashboard
