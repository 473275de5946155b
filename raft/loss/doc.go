// Package loss translates files that no longer exist anywhere into what a user can act on: the deliveries to send
// again.
//
// [Describe] lists them. [Withdraw] also reverts them, in a catalog that is being restored. [Probe] and [Confirmed]
// distinguish a lost file from one that is only out of reach. [Update] keeps the losses in the catalog.
// The package has no state and runs no goroutines.
//
// Test it with: make test PKG=./node
package loss
