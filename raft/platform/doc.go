// Package platform stores the settings that hold for all tables, in one record of the catalog. It has no state and no
// goroutines, and its callers check the rights.
//
// Test it with: make test PKG=./http/server
package platform
