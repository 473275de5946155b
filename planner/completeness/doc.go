// Package completeness finds the expected deliveries that an answer lacks.
//
// A [Cover] collects the slots whose rows could have passed the filters of a statement's scans, had they been
// delivered. A filter counts as far as it concerns _source, _period, or a column that repeats or follows them. Whatever
// else narrows a query, such as a join, is ignored, so a cover errs on the wide side. The package decides no rights and
// starts no goroutines. Its tests need a whole node and are in package node.
//
// Test it with: make test PKG=./node
package completeness
