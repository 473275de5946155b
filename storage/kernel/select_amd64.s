#include "textflag.h"

// Eight rows at a time: a comparison leaves one bit per row in AX, lanes maps the set bits to row numbers, and dst
// advances by their count. All eight slots are written, so dst needs eight spare ones.
//
// DI dst, SI values, CX blocks, R9 lanes, Y14 eight eights, Y15 the block's first row, eight times.
#define BEGIN \
	MOVQ DI, R12; \
	MOVL $8, AX; \
	VMOVD AX, X14; \
	VPBROADCASTD X14, Y14; \
	VPXOR Y15, Y15, Y15

#define COMPRESS \
	VPMOVZXBD (R9)(AX*8), Y5; \
	VPADDD Y15, Y5, Y5; \
	VMOVDQU Y5, (DI); \
	POPCNTL AX, AX; \
	LEAQ (DI)(AX*4), DI; \
	VPADDD Y14, Y15, Y15

// AND with eight bytes of validity at R8, when there are any. R11 is a 1 in every byte.
#define VALID(label) \
	TESTQ R8, R8; \
	JZ label; \
	MOVQ (R8), BX; \
	PEXTQ R11, BX, BX; \
	ANDL BX, AX; \
	ADDQ $8, R8

#define END(result) \
	SUBQ R12, DI; \
	SHRQ $2, DI; \
	MOVQ DI, result; \
	VZEROUPPER; \
	RET

#define MASK64 \
	VMOVMSKPD Y2, AX; \
	VMOVMSKPD Y3, BX; \
	SHLL $4, BX; \
	ORL BX, AX; \
	XORL R10, AX

// func selectInt64AVX2(dst *int32, a *int64, blocks int, bias, most int64, lanes *[256]uint64) int
TEXT ·selectInt64AVX2(SB), NOSPLIT, $0-56
	MOVQ dst+0(FP), DI
	MOVQ a+8(FP), SI
	MOVQ blocks+16(FP), CX
	VPBROADCASTQ bias+24(FP), Y1
	VPBROADCASTQ most+32(FP), Y0
	MOVQ lanes+40(FP), R9
	MOVL $255, R10
	BEGIN

values:
	VPADDQ (SI), Y1, Y2
	VPADDQ 32(SI), Y1, Y3
	VPCMPGTQ Y0, Y2, Y2
	VPCMPGTQ Y0, Y3, Y3
	MASK64
	COMPRESS
	ADDQ $64, SI
	DECQ CX
	JNZ values
	END(ret+48(FP))

// func selectRangeAVX2(dst, codes *int32, blocks int, lo int32, most uint32, valid *byte, lanes *[256]uint64) int
TEXT ·selectRangeAVX2(SB), NOSPLIT, $0-56
	MOVQ dst+0(FP), DI
	MOVQ codes+8(FP), SI
	MOVQ blocks+16(FP), CX
	MOVL lo+24(FP), AX
	VMOVD AX, X0
	VPBROADCASTD X0, Y0
	MOVL most+28(FP), AX
	VMOVD AX, X1
	VPBROADCASTD X1, Y1
	MOVQ valid+32(FP), R8
	MOVQ lanes+40(FP), R9
	MOVQ $0x0101010101010101, R11
	BEGIN

ranges:
	VMOVDQU (SI), Y2
	VPSUBD Y0, Y2, Y2
	VPMINUD Y1, Y2, Y3
	VPCMPEQD Y2, Y3, Y3
	VMOVMSKPS Y3, AX
	VALID(allvalid)

allvalid:
	COMPRESS
	ADDQ $32, SI
	DECQ CX
	JNZ ranges
	END(ret+48(FP))

// func selectBitsAVX2(dst, codes *int32, blocks int, bits *[8]uint32, valid *byte, lanes *[256]uint64) int
TEXT ·selectBitsAVX2(SB), NOSPLIT, $0-56
	MOVQ dst+0(FP), DI
	MOVQ codes+8(FP), SI
	MOVQ blocks+16(FP), CX
	MOVQ bits+24(FP), DX
	VMOVDQU (DX), Y10
	MOVQ valid+32(FP), R8
	MOVQ lanes+40(FP), R9
	MOVQ $0x0101010101010101, R11
	MOVL $31, AX
	VMOVD AX, X11
	VPBROADCASTD X11, Y11
	BEGIN

bits:
	VMOVDQU (SI), Y2
	VPSRLD $5, Y2, Y3
	VPERMD Y10, Y3, Y4
	VPAND Y11, Y2, Y2
	VPSRLVD Y2, Y4, Y4
	VPSLLD $31, Y4, Y4
	VMOVMSKPS Y4, AX
	VALID(everyvalid)

everyvalid:
	COMPRESS
	ADDQ $32, SI
	DECQ CX
	JNZ bits
	END(ret+48(FP))

// One more row of a block, last to first: its entry in the table at DX becomes the lowest bit of AX.
#define ENTRY(offset) \
	MOVL offset(SP), BX; \
	MOVBLZX (DX)(BX*1), BX; \
	LEAL (BX)(AX*2), AX

// func selectTableAVX2(dst, codes *int32, blocks int, table *byte, last uint32, valid *byte, lanes *[256]uint64) int
TEXT ·selectTableAVX2(SB), NOSPLIT, $32-64
	MOVQ dst+0(FP), DI
	MOVQ codes+8(FP), SI
	MOVQ blocks+16(FP), CX
	MOVQ table+24(FP), DX
	MOVL last+32(FP), AX
	VMOVD AX, X10
	VPBROADCASTD X10, Y10
	MOVQ valid+40(FP), R8
	MOVQ lanes+48(FP), R9
	MOVQ $0x0101010101010101, R11
	BEGIN

entries:
	VPMINUD (SI), Y10, Y2 // no code reads past the table
	VMOVDQU Y2, (SP)
	XORL AX, AX
	ENTRY(28)
	ENTRY(24)
	ENTRY(20)
	ENTRY(16)
	ENTRY(12)
	ENTRY(8)
	ENTRY(4)
	ENTRY(0)
	MOVBLZX AX, AX
	VALID(looked)

looked:
	COMPRESS
	ADDQ $32, SI
	DECQ CX
	JNZ entries
	END(ret+56(FP))

// func findPairAVX2(a *byte, blocks, gap int, first, other uint64) int
TEXT ·findPairAVX2(SB), NOSPLIT, $0-48
	MOVQ a+0(FP), SI
	MOVQ blocks+8(FP), CX
	MOVQ gap+16(FP), DX
	MOVQ first+24(FP), AX
	VMOVD AX, X0
	VPBROADCASTB X0, Y0
	MOVQ other+32(FP), AX
	VMOVD AX, X1
	VPBROADCASTB X1, Y1
	MOVQ SI, DI

pairs:
	VPCMPEQB (SI), Y0, Y2
	VPCMPEQB (SI)(DX*1), Y1, Y3
	VPAND Y2, Y3, Y2
	VPMOVMSKB Y2, AX
	TESTL AX, AX
	JNZ found
	ADDQ $32, SI
	DECQ CX
	JNZ pairs
	XORL AX, AX
	JMP done

found:
	BSFL AX, AX

done:
	SUBQ DI, SI
	ADDQ AX, SI
	MOVQ SI, ret+40(FP)
	VZEROUPPER
	RET

#define WIDEN(move, step) \
	move    (SI), Y0; \
	move    step(SI), Y1; \
	move    (2*step)(SI), Y2; \
	move    (3*step)(SI), Y3; \
	VMOVDQU Y0, (DI); \
	VMOVDQU Y1, 32(DI); \
	VMOVDQU Y2, 64(DI); \
	VMOVDQU Y3, 96(DI); \
	ADDQ    $(4*step), SI; \
	ADDQ    $128, DI; \
	DECQ    CX

// func widenAVX2(dst *int32, narrow *byte, blocks, width int)
TEXT ·widenAVX2(SB), NOSPLIT, $0-32
	MOVQ dst+0(FP), DI
	MOVQ narrow+8(FP), SI
	MOVQ blocks+16(FP), CX
	CMPQ width+24(FP), $1
	JNE  words

bytes:
	WIDEN(VPMOVZXBD, 8)
	JNZ bytes
	VZEROUPPER
	RET

words:
	WIDEN(VPMOVZXWD, 16)
	JNZ words
	VZEROUPPER
	RET

// func narrowAVX2(dst *byte, codes *int32, blocks, width int)
TEXT ·narrowAVX2(SB), NOSPLIT, $0-32
	MOVQ dst+0(FP), DI
	MOVQ codes+8(FP), SI
	MOVQ blocks+16(FP), CX
	MOVQ width+24(FP), DX

block:
	VMOVDQU   (SI), Y0
	VPACKUSDW 32(SI), Y0, Y0
	VPERMQ    $0xd8, Y0, Y0 // packing interleaves the halves of its operands
	CMPQ      DX, $1
	JEQ       bytes
	VMOVDQU   Y0, (DI)
	ADDQ      $32, DI
	JMP       next

bytes:
	VEXTRACTI128 $1, Y0, X1
	VPACKUSWB    X1, X0, X0
	VMOVDQU      X0, (DI)
	ADDQ         $16, DI

next:
	ADDQ $64, SI
	DECQ CX
	JNZ  block
	VZEROUPPER
	RET

// func compactAVX2(dst, src *int32, valid *byte, blocks int, lanes *[256]uint64) int
TEXT ·compactAVX2(SB), NOSPLIT, $0-48
	MOVQ dst+0(FP), DI
	MOVQ src+8(FP), SI
	MOVQ valid+16(FP), R8
	MOVQ blocks+24(FP), CX
	MOVQ lanes+32(FP), R9
	MOVQ DI, R12

block:
	VMOVQ     (R8), X0
	VPSLLW    $7, X0, X0
	VPMOVMSKB X0, AX
	VPMOVZXBD (R9)(AX*8), Y5
	VPERMD    (SI), Y5, Y5
	VMOVDQU   Y5, (DI)
	POPCNTL   AX, AX
	LEAQ      (DI)(AX*4), DI
	ADDQ      $8, R8
	ADDQ      $32, SI
	DECQ      CX
	JNZ       block
	END(ret+40(FP))

#define KEEP_ROWS(label) \
	MASK64; \
	VPMOVZXBD (R9)(AX*8), Y5; \
	VPERMD (R11), Y5, Y5; \
	VMOVDQU Y5, (DI); \
	POPCNTL AX, AX; \
	LEAQ (DI)(AX*4), DI; \
	ADDQ $64, SI; \
	ADDQ $64, R8; \
	ADDQ $32, R11; \
	DECQ CX; \
	JNZ label

// func selectPairsAVX2(dst, rows *int32, a, b *int64, blocks int, equal bool, flip uint64, lanes *[256]uint64) int
TEXT ·selectPairsAVX2(SB), NOSPLIT, $0-72
	MOVQ dst+0(FP), DI
	MOVQ rows+8(FP), R11
	MOVQ a+16(FP), SI
	MOVQ b+24(FP), R8
	MOVQ blocks+32(FP), CX
	MOVQ flip+48(FP), R10
	MOVQ lanes+56(FP), R9
	MOVQ DI, R12
	CMPB equal+40(FP), $0
	JEQ  greater

same:
	VMOVDQU  (SI), Y2
	VMOVDQU  32(SI), Y3
	VPCMPEQQ (R8), Y2, Y2
	VPCMPEQQ 32(R8), Y3, Y3
	KEEP_ROWS(same)
	END(ret+64(FP))

greater:
	VMOVDQU  (SI), Y2
	VMOVDQU  32(SI), Y3
	VPCMPGTQ (R8), Y2, Y2
	VPCMPGTQ 32(R8), Y3, Y3
	KEEP_ROWS(greater)
	END(ret+64(FP))

// func selectChangesAVX2(dst, codes *int32, blocks int, first int32, lanes *[256]uint64) int
TEXT ·selectChangesAVX2(SB), NOSPLIT, $0-48
	MOVQ         dst+0(FP), DI
	MOVQ         codes+8(FP), SI
	MOVQ         blocks+16(FP), CX
	MOVQ         lanes+32(FP), R9
	BEGIN
	MOVL         first+24(FP), AX
	VMOVD        AX, X15
	VPBROADCASTD X15, Y15

block:
	VMOVDQU   (SI), Y2
	VPCMPEQD  -4(SI), Y2, Y2
	VMOVMSKPS Y2, AX
	ADDQ      $32, SI
	XORL      $255, AX
	JNZ       changed
	VPADDD    Y14, Y15, Y15
	DECQ      CX
	JNZ       block
	END(ret+40(FP))

changed:
	COMPRESS
	DECQ CX
	JNZ  block
	END(ret+40(FP))
