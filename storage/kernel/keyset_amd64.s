#include "textflag.h"

// func testBits(found *byte, keys *int64, n int, bitmap *uint64, lo, span uint64)
TEXT ·testBits(SB), NOSPLIT, $0-48
	MOVQ found+0(FP), DI
	MOVQ keys+8(FP), SI
	MOVQ n+16(FP), CX
	MOVQ bitmap+24(FP), R8
	MOVQ lo+32(FP), R9
	MOVQ span+40(FP), R10
	INCQ R10              // a bit that is never set
	XORL BX, BX

key:
	MOVQ    (SI)(BX*8), AX
	SUBQ    R9, AX
	CMPQ    AX, R10
	CMOVQCC R10, AX
	MOVQ    AX, DX
	SHRQ    $6, DX
	SHRXQ   AX, (R8)(DX*8), AX
	ANDL    $1, AX
	MOVB    AX, (DI)(BX*1)
	INCQ    BX
	CMPQ    BX, CX
	JNE     key
	RET
