package accum

// Grow extends s to n elements, zeroing the new ones, with amortized allocation.
func Grow[T any](s []T, n int) []T {
	if n <= len(s) {
		return s
	}
	if n <= cap(s) {
		return s[:n]
	}
	t := make([]T, n, max(n, 2*cap(s)))
	copy(t, s)
	return t
}

// Resize returns a slice of n elements with arbitrary contents, reusing s if possible.
func Resize[T any](s []T, n int) []T {
	if cap(s) < n {
		return make([]T, n)
	}
	return s[:n]
}

// SlicePart returns part p of n nearly equal parts of s.
func SlicePart[T any](s []T, p, n int) []T { return s[p*len(s)/n : (p+1)*len(s)/n] }

// HashPart assigns a hash to one of n parts, a power of two. Part p of n consists of parts 2p and 2p+1 of 2n. It
// ignores the top byte, which partitions group keys.
func HashPart(hash uint64, n int) int { return int(hash << 8 >> 32 * uint64(n) >> 32) }
