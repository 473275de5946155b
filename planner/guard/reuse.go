package guard

// ReadsPast reports whether the principal has chosen an earlier version, for which its rights may differ.
func (r *Resolver) ReadsPast() bool { return r.past }

// Adopt takes over the decisions of an identical statement, whose result is reused under the same policy.
func (r *Resolver) Adopt(list Decisions) { *r.decisions = append(*r.decisions, list...) }
