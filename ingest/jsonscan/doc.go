// Package jsonscan splits JSON Lines into records and fields. Each line is an object whose keys are the columns.
//
// A Scanner fills the same chunks as csvscan, which it also uses to split lines, so limits, line endings and offsets
// agree. Lines are parsed strictly by RFC 8259. A field holds what a CSV cell would: a string's characters, the literal
// text of a number or boolean, and nothing for null or a missing key. A Path makes a field of a nested value; the
// walk that validates a value locates all paths into it. A line that differs from an earlier one only in its strings
// and numbers is not walked again (shape.go).
//
// Keys are numbered by first appearance and compared case-insensitively. Duplicate keys, nested values that no column
// accepts, and malformed lines are reported as record faults. A Scanner is not safe for concurrent use.
package jsonscan
