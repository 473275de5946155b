package parquetmeta

// DecodeBloomHeader returns the sizes in bytes of a bloom filter's bitset and header. bits is 0 for unsupported kinds.
func DecodeBloomHeader(b []byte) (bits int32, header int, err error) {
	r := &thriftReader{b: b}
	cached := 0
	union := func(k compactKind) {
		r.structure(k, func(id int, _ compactKind) bool {
			if id == 1 {
				cached++
			}
			return false
		})
	}
	r.fields(func(id int, k compactKind) bool {
		switch id {
		case 1:
			bits = r.int32(k)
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
	return bits, r.pos, r.err
}
