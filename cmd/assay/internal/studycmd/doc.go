// Package studycmd implements the commands for sharing: dictionary, cohort, study and comparison. It has no state and
// no goroutines.
//
// Test it with: make test PKG=./cmd/assay RUN='TestDocsSessions|InItsStudy'
package studycmd
