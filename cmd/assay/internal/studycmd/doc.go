// Package studycmd implements the commands for sharing: dictionary, cohort, study and comparison. It has no state and
// no goroutines.
package studycmd
