#include "textflag.h"

// The vector form of places.add in digits.go, for four terms at a time.
//
//	SI, DX    the terms, of which CX are done; R8 is their number in whole blocks
//	Y0, Y1    what remains of the terms and of their rounding errors
//	Y3 - Y6   their digits, the lowest place first
//	Y7        2^43
//	Y12 - Y15 the rounders

#define BROADCAST(value, x, y) \
	MOVQ         value, AX; \
	VMOVQ        AX, x; \
	VPBROADCASTQ x, y

// BEGIN expects the rounders in AX and the number of terms in R8.
#define BEGIN \
	VBROADCASTSD (AX), Y12; \
	VBROADCASTSD 8(AX), Y13; \
	VBROADCASTSD 16(AX), Y14; \
	VBROADCASTSD 24(AX), Y15; \
	BROADCAST($0x80000000000, X7, Y7); \
	ANDQ         $-4, R8; \
	XORQ         CX, CX

// CUT moves one place of x to digit.
#define CUT(x, rounder, digit) \
	VADDPD rounder, x, digit; \
	VSUBPD rounder, digit, Y2; \
	VSUBPD Y2, x, x; \
	VPSUBQ rounder, digit, digit

// CUT_BOTH is CUT for a product and its rounding error.
#define CUT_BOTH(rounder, digit) \
	CUT(Y0, rounder, digit); \
	VADDPD rounder, Y1, Y2; \
	VPADDQ Y2, digit, digit; \
	VPSUBQ rounder, digit, digit; \
	VSUBPD rounder, Y2, Y2; \
	VSUBPD Y2, Y1, Y1

// CHECK leaves the loop unless Y0 is 0 or -0, and the top digit has 44 bits.
#define CHECK(top) \
	VPADDQ Y7, top, Y2; \
	VPSRLQ $44, Y2, Y2; \
	VPADDQ Y0, Y0, Y0; \
	VPOR   Y2, Y0, Y0; \
	VPTEST Y0, Y0; \
	JNZ    end

// CUT_VALUES makes the fourth digit 1, which counts them.
#define CUT_VALUES \
	VMOVUPD (SI)(CX*8), Y0; \
	CUT(Y0, Y14, Y5); \
	CUT(Y0, Y13, Y4); \
	CUT(Y0, Y12, Y3); \
	VPSRLQ  $43, Y7, Y6; \
	CHECK(Y5)

#define CUT_PRODUCTS \
	VMOVUPD     (SI)(CX*8), Y1; \
	VMOVUPD     (DX)(CX*8), Y2; \
	VMULPD      Y2, Y1, Y0; \
	VFMSUB213PD Y0, Y2, Y1; \
	CUT(Y0, Y15, Y6); \
	CUT_BOTH(Y14, Y5); \
	CUT_BOTH(Y13, Y4); \
	CUT_BOTH(Y12, Y3); \
	VPOR        Y1, Y0, Y0; \
	CHECK(Y6)

// INTERLEAVE is the first half of a transposition. The digits of terms 0 and 2 are then in the halves of Y0 and Y2,
// and those of terms 1 and 3 in Y1 and Y3.
#define INTERLEAVE(a, b, c, d) \
	VPUNPCKLQDQ b, a, Y0; \
	VPUNPCKHQDQ b, a, Y1; \
	VPUNPCKLQDQ d, c, Y2; \
	VPUNPCKHQDQ d, c, Y3

// ADD_TERM adds one term to the cell of its group. The sign bits of Y9 record full sums; Y8 is 2^62.
#define ADD_TERM(offset, halves, low, high) \
	MOVL       offset(BX)(CX*4), AX; \
	SHLQ       $5, AX; \
	VPERM2I128 halves, high, low, Y4; \
	VPADDQ     (DI)(AX*1), Y4, Y4; \
	VMOVDQU    Y4, (DI)(AX*1); \
	VPADDQ     Y8, Y4, Y4; \
	VPOR       Y4, Y9, Y9

// BEGIN_SCATTER expects the last group in R9.
#define BEGIN_SCATTER \
	BEGIN; \
	BROADCAST($0x4000000000000000, X8, Y8); \
	VPXOR        Y9, Y9, Y9; \
	VMOVQ        R9, X10; \
	VPBROADCASTD X10, X10

#define SCATTER \
	VPMAXUD (BX)(CX*4), X10, X0; \
	VPXOR   X10, X0, X0; \
	VPTEST  X0, X0; \
	JNZ     end; \
	INTERLEAVE(Y3, Y4, Y5, Y6); \
	ADD_TERM(0, $0x20, Y0, Y2); \
	ADD_TERM(4, $0x20, Y1, Y3); \
	ADD_TERM(8, $0x31, Y0, Y2); \
	ADD_TERM(12, $0x31, Y1, Y3); \
	ADDQ    $4, CX

// A run keeps its sums in Y8 to Y11, by place.
#define BEGIN_RUN \
	BEGIN; \
	VPXOR Y8, Y8, Y8; \
	VPXOR Y9, Y9, Y9; \
	VPXOR Y10, Y10, Y10; \
	VPXOR Y11, Y11, Y11

#define ACCUMULATE \
	VPADDQ Y3, Y8, Y8; \
	VPADDQ Y4, Y9, Y9; \
	VPADDQ Y5, Y10, Y10; \
	VPADDQ Y6, Y11, Y11; \
	ADDQ   $4, CX

#define END_RUN \
	INTERLEAVE(Y8, Y9, Y10, Y11); \
	VPADDQ     Y1, Y0, Y0; \
	VPADDQ     Y3, Y2, Y2; \
	VPERM2I128 $0x20, Y2, Y0, Y4; \
	VPERM2I128 $0x31, Y2, Y0, Y5; \
	VPADDQ     Y5, Y4, Y4; \
	VPADDQ     (DI), Y4, Y4; \
	VMOVDQU    Y4, (DI)

TEXT ·scatterValuesAVX2(SB), NOSPLIT, $0-65
	MOVQ rounders+0(FP), AX
	MOVQ xs+8(FP), SI
	MOVQ n+24(FP), R8
	MOVQ cells+32(FP), DI
	MOVQ groups+40(FP), BX
	MOVQ last+48(FP), R9
	BEGIN_SCATTER

loop:
	CMPQ CX, R8
	JGE  end
	CUT_VALUES
	SCATTER
	JMP  loop

end:
	VMOVMSKPD Y9, AX
	TESTL     AX, AX
	SETNE     full+64(FP)
	MOVQ      CX, done+56(FP)
	VZEROUPPER
	RET

TEXT ·scatterProductsAVX2(SB), NOSPLIT, $0-65
	MOVQ rounders+0(FP), AX
	MOVQ xs+8(FP), SI
	MOVQ ys+16(FP), DX
	MOVQ n+24(FP), R8
	MOVQ cells+32(FP), DI
	MOVQ groups+40(FP), BX
	MOVQ last+48(FP), R9
	BEGIN_SCATTER

loop:
	CMPQ CX, R8
	JGE  end
	CUT_PRODUCTS
	SCATTER
	JMP  loop

end:
	VMOVMSKPD Y9, AX
	TESTL     AX, AX
	SETNE     full+64(FP)
	MOVQ      CX, done+56(FP)
	VZEROUPPER
	RET

TEXT ·sumValuesAVX2(SB), NOSPLIT, $0-48
	MOVQ rounders+0(FP), AX
	MOVQ xs+8(FP), SI
	MOVQ n+24(FP), R8
	MOVQ sums+32(FP), DI
	BEGIN_RUN

loop:
	CMPQ CX, R8
	JGE  end
	CUT_VALUES
	ACCUMULATE
	JMP  loop

end:
	END_RUN
	MOVQ CX, done+40(FP)
	VZEROUPPER
	RET

TEXT ·sumProductsAVX2(SB), NOSPLIT, $0-48
	MOVQ rounders+0(FP), AX
	MOVQ xs+8(FP), SI
	MOVQ ys+16(FP), DX
	MOVQ n+24(FP), R8
	MOVQ sums+32(FP), DI
	BEGIN_RUN

loop:
	CMPQ CX, R8
	JGE  end
	CUT_PRODUCTS
	ACCUMULATE
	JMP  loop

end:
	END_RUN
	MOVQ CX, done+40(FP)
	VZEROUPPER
	RET
