package kernel

// testBits is KeySet.test for a bitmap and n >= 1 keys. The compiler would branch on whether a key is in range.
//
//go:noescape
func testBits(found *byte, keys *int64, n int, bitmap *uint64, lo, span uint64)
