// Package platform stores the settings that hold for all tables, in one record of the catalog. It has no state and no
// goroutines, and its callers check the rights.
package platform
