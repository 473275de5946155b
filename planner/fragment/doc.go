// Package fragment defines the physical plan that nodes exchange, and its versioned wire format.
//
// A [Plan] is a list of stages. Each is a self-contained [Fragment]: a tree of [Node] values with typed expressions and
// segment descriptors. [Append] and [Decode] convert a fragment to and from bytes. All types are immutable once built.
package fragment
