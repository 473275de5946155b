#include "textflag.h"

// func markAVX2(data *byte, n int, delimiter, quote byte, ends, quotes, lines *uint64) uint8
TEXT ·markAVX2(SB), NOSPLIT, $0-49
	MOVQ data+0(FP), SI
	MOVQ n+8(FP), CX
	MOVQ ends+24(FP), DI
	MOVQ quotes+32(FP), R8
	MOVQ lines+40(FP), R9
	VPBROADCASTB delimiter+16(FP), Y0
	VPBROADCASTB quote+17(FP), Y1
	MOVL $0x0a, AX
	VMOVD AX, X2
	VPBROADCASTB X2, Y2
	MOVL $0x0d, AX
	VMOVD AX, X3
	VPBROADCASTB X3, Y3
	VPXOR Y4, Y4, Y4 // zeros
	VPXOR Y5, Y5, Y5 // all bytes or'ed: a high bit stays
	VPXOR Y6, Y6, Y6 // all ones where a byte was zero

loop:
	VMOVDQU (SI), Y7
	VMOVDQU 32(SI), Y8
	VPOR Y7, Y5, Y5
	VPOR Y8, Y5, Y5
	VPMINUB Y7, Y8, Y9
	VPCMPEQB Y9, Y4, Y9
	VPOR Y9, Y6, Y6

	VPCMPEQB Y7, Y0, Y9
	VPCMPEQB Y7, Y2, Y10
	VPCMPEQB Y7, Y3, Y11
	VPOR Y10, Y11, Y11
	VPOR Y9, Y11, Y9
	VPMOVMSKB Y9, AX
	VPCMPEQB Y8, Y0, Y12
	VPCMPEQB Y8, Y2, Y13
	VPCMPEQB Y8, Y3, Y14
	VPOR Y13, Y14, Y14
	VPOR Y12, Y14, Y12
	VPMOVMSKB Y12, BX
	SHLQ $32, BX
	ORQ BX, AX
	MOVQ AX, (DI)

	VPMOVMSKB Y11, AX
	VPMOVMSKB Y14, BX
	SHLQ $32, BX
	ORQ BX, AX
	MOVQ AX, (R9)

	VPCMPEQB Y7, Y1, Y9
	VPMOVMSKB Y9, AX
	VPCMPEQB Y8, Y1, Y10
	VPMOVMSKB Y10, BX
	SHLQ $32, BX
	ORQ BX, AX
	MOVQ AX, (R8)

	ADDQ $64, SI
	ADDQ $8, DI
	ADDQ $8, R8
	ADDQ $8, R9
	DECQ CX
	JNZ loop

	VPMOVMSKB Y5, AX
	VPMOVMSKB Y6, BX
	VZEROUPPER
	XORL DX, DX
	TESTL AX, AX
	SETNE DX
	XORL CX, CX
	TESTL BX, BX
	SETNE CX
	SHLL $1, CX
	ORL CX, DX
	MOVB DX, ret+48(FP)
	RET

// FIELD ends one field at the lowest bit of AX and starts the next after it. R8 holds the word's offset in its low
// half and that offset plus one in its high half.
#define FIELD(at) \
	TZCNTQ AX, DX; \
	BLSRQ AX, AX; \
	IMULQ R9, DX; \
	ADDQ R8, DX; \
	MOVQ DX, at(DI)

// func splitBMI(fields *Field, separators *uint64, n int, base uint32)
TEXT ·splitBMI(SB), NOSPLIT, $0-28
	MOVQ fields+0(FP), DI
	MOVQ separators+8(FP), SI
	MOVQ n+16(FP), CX
	MOVL base+24(FP), R8
	MOVQ $0x100000001, R9
	MOVQ $0x4000000040, R10
	IMULQ R9, R8
	LEAQ -1(R8)(R9*1), R8

word:
	MOVQ (SI), AX
	POPCNTQ AX, BX
	LEAQ (DI)(BX*8), BX
	FIELD(4)
	FIELD(12)
	FIELD(20)
	FIELD(28)
	FIELD(36)
	FIELD(44)

more:
	FIELD(52)
	FIELD(60)
	FIELD(68)
	FIELD(76)
	FIELD(84)
	FIELD(92)
	ADDQ $48, DI
	TESTQ AX, AX
	JNZ more

	MOVQ BX, DI
	ADDQ R10, R8
	ADDQ $8, SI
	DECQ CX
	JNZ word
	RET
