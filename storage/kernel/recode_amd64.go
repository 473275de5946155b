package kernel

// translateAVX2 is Translate for blocks of eight codes.
//
//go:noescape
func translateAVX2(dst, codes *int32, blocks int, table *SmallTable)

// packSmallAVX2 is SmallTable.Pack for blocks of eight codes. valid may be nil.
//
//go:noescape
func packSmallAVX2(words *uint64, codes *int32, valid *byte, blocks int, table *SmallTable, shift uint)
