// Package endpoint turns a stored query and a caller's values into a statement. It runs no goroutines.
//
// [Check] validates a definition before it is stored. [Open] decides whether a caller may run one and with whose
// rights, and the [Call] that it returns binds the values and runs the query. Values reach the planner as typed
// parameters, never as SQL.
package endpoint
