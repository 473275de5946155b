// Package permissions tests SQL's access control on a real node, and measures its cost. It has only tests: every kind
// of statement for every role, scripts in testdata, and twin databases that differ only in hidden rows.
package permissions
