// Package errcode names error codes on which the program itself branches, for example to retry, so that the compiler
// ties the code that raises an error to the code that tests for it with [Is].
//
// The values are part of the API and never change. A code that only users read stays a literal where it is raised.
package errcode
