package aggregate

// termSum is the exact sum of one term per group, as a total of parts. With x*x = s + r, where r is the rounding error,
// a cube has the parts x*s and x*r, and a fourth power s*s, 2*s*r and r*r. Each part is 2^53 times smaller than the one
// before, so it needs places of its own.
type termSum []doubleSums

func newTermSum(s *Spec, degree int) termSum {
	parts := make(termSum, max(1, degree-1))
	for i := range parts {
		parts[i] = newDoubleSums(s, degree > 1)
	}
	return parts
}

func (t termSum) grow(n int) {
	for i := range t {
		t[i].grow(n)
	}
}

func (t termSum) bytes() (n int64) {
	for i := range t {
		n += t[i].bytes()
	}
	return n
}

func (t termSum) absorb(g int32, o termSum, og int32) {
	for i := range t {
		t[i].absorb(g, &o[i], og)
	}
}

// load sets an empty sum to that of a group.
func (t termSum) load(sum *longSum, g int32) {
	for i := range t {
		t[i].addTo(sum, g)
	}
	sum.normalize()
}

func (t termSum) estimate(m *roughMath, g int32, degree int) estimate {
	x := m.ofSum(&t[0], g, degree)
	for i := 1; i < len(t); i++ {
		x = m.add(x, m.ofSum(&t[i], g, degree))
	}
	return x
}

func (t termSum) encode(dst []byte, g int32) []byte {
	var sum longSum
	t.load(&sum, g)
	return sum.encode(dst)
}
