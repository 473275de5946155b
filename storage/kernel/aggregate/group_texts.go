package aggregate

// Texts up to slabText bytes are cut from slabs, since many groups would make as many allocations.
const slabText, maxSlabBytes = 64, 32 << 10

// groupTexts holds a replaceable text per group.
type groupTexts struct {
	best      [][]byte // nil until set
	slab      []byte
	heapBytes int64
}

func (e *groupTexts) textBytes() int64 { return int64(24*cap(e.best)) + e.heapBytes }

// set stores a copy of x.
func (e *groupTexts) set(g int32, x []byte) {
	if best := e.best[g]; best == nil || cap(best) < len(x) {
		e.best[g] = e.replace(best, len(x))
	}
	e.best[g] = e.best[g][:len(x)]
	copy(e.best[g], x)
}

// replace returns room for n bytes in place of old.
func (e *groupTexts) replace(old []byte, n int) []byte {
	if n > slabText {
		if e.heapBytes += int64(n); cap(old) > slabText {
			e.heapBytes -= int64(cap(old))
		}
		return make([]byte, 0, n)
	}

	n = max(n+15, 16) &^ 15
	if len(e.slab) < n {
		e.slab = make([]byte, min(max(16*len(e.best), slabText), maxSlabBytes))
		e.heapBytes += int64(len(e.slab))
	}
	room := e.slab[:0:n]
	e.slab = e.slab[n:]
	return room
}
