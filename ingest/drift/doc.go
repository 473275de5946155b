// Package drift finds the tests whose unit or median has changed since a source's earlier deliveries.
//
// A Profile follows the rows of a load and keeps a bounded sample of the values of each test and unit. Its Summary has
// their counts and quartiles, and is stored with the delivery. A Judge compares one Summary with those of other
// periods, the nearest first. docs/quality.md has the rules and their measured rates.
//
// The package runs no goroutines, and its types are for one goroutine at a time.
//
// Test it with: make test PKG=./ingest
package drift
