// Package operator defines the contract of vectorized query operators, and implements the streaming ones: scan, values,
// filter, project, expand, union and limit.
//
// Start with these types:
//
//   - Stream is the output of a running fragment, and Env holds the resources it may use.
//   - Operator is one worker of a plan node. A Pipe is all the workers of that node.
//   - Runtime owns a fragment's goroutines, memory Grant and spill files.
//
// The blocking operators are in the subpackages grouping, join and sorting. Package pipeline assembles a fragment.
//
// Execution is pull-based. Only Runtime.Parallel and Runtime.Gather start goroutines, and all of them end before
// Stream.Close returns. A blocking operator reserves memory as it grows, spills when a reservation is denied, and fails
// with errs.Limit if spilling cannot help.
package operator
