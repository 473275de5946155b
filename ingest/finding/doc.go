// Package finding is the closed list of reasons for which a delivered file waits for a steward.
//
// Each [Kind] is something that would change or expose results. The list is the same for every table, and whatever is
// not on it never holds a file. The packages that read and check a file report a [Finding] through the file's receipt.
// docs/quality.md has the list as a table, and a test keeps the two alike.
package finding
