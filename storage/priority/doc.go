// Package priority makes heavy queries give way to small ones on a node.
//
// A [Ticket] travels in the context of a query or of one of its fragments, and says whose it is and whether it has
// become heavy. Operators and readers consult it before they take a processor, memory or a request to the store.
//
// Go has no priorities for goroutines, so a [Scheduler] divides time into rounds, and hands out a limited number of
// turns in each. A turn ends with its round. Nothing has to give it back, and so no wait for one can deadlock. The
// Scheduler runs a timer only while there are heavy tickets.
package priority
