// Package repocheck tests the repository as text: the floors of imports, the owners of dependencies, the width of lines
// and the links of the manual. It also reads the manual for the tests of cmd/assay.
//
// It imports only the standard library, so its tests take seconds whichever package has changed.
package repocheck
