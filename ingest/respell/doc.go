// Package respell chooses the text under which a load stores each patient of a FHIR file.
//
// A new patient is stored as Patient/17, without a version or the base URL of the source's own server. But version 0.5
// stored references as they stood, and CSV files and statements still do. So [Choose] first looks for a spelling under
// which the patient is erased, listed or stored already, and keeps that. No patient is split and no wish is lifted.
//
// A patient whom a line names by identifiers is stored under the one in the source's system (system.go), unless an
// earlier version has stored another (number.go).
//
// That reads the identifiers of the source's stored rows once for each file. The package only reads, checks no rights,
// and runs no goroutines.
//
// Test it with: make test PKG=./node RUN=FHIR
package respell
