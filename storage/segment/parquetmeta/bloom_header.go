package parquetmeta

// DecodeBloomHeader returns the sizes in bytes of a bloom filter's bitset and header. bits is 0 for unsupported kinds.
func DecodeBloomHeader(b []byte) (bits int32, header int, err error) {
	c := &thriftReader{b: b}
	cached := 0
	union := func(k compactKind) {
		c.structure(k, func(id int, _ compactKind) bool {
			if id == 1 {
				cached++
			}
			return false
		})
	}
	c.fields(func(id int, k compactKind) bool {
		switch id {
		case 1:
			bits = c.int32(k)
		case 2, 3, 4: // split block, XXH64, uncompressed: the first members of their unions
			union(k)
		default:
			return false
		}
		return true
	})
	if cached != 3 {
		bits = 0
	}
	return bits, c.pos, c.err
}
