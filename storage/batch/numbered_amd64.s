#include "go_asm.h"
#include "textflag.h"

#define BROADCAST(bits, x, y) \
	MOVQ         $bits, AX; \
	VMOVQ        AX, x; \
	VPBROADCASTQ x, y

// QUADS loads the tails of rows a and b into the halves of y, notes bytes over their limit in Y7, and leaves four
// numbers of four digits in each half.
#define QUADS(a, b, x, y) \
	MOVL        (4*a)(DI), AX; \
	MOVL        (4*b)(DI), BX; \
	VMOVDQU     -16(SI)(AX*1), x; \
	VINSERTI128 $1, -16(SI)(BX*1), y, y; \
	VPXOR       Y8, y, y; \
	VPAND       Y9, y, y; \
	VPSUBUSB    Y10, y, Y2; \
	VPOR        Y2, Y7, Y7; \
	VPMADDUBSW  Y11, y, y; \
	VPMADDWD    Y12, y, y

// func parseTailsAVX2(ends *uint32, blocks int, data *byte, t *tail) bool
TEXT ·parseTailsAVX2(SB), NOSPLIT, $0-33
	MOVQ           ends+0(FP), DI
	MOVQ           blocks+8(FP), CX
	MOVQ           data+16(FP), SI
	MOVQ           t+24(FP), DX
	VBROADCASTI128 tail_zero(DX), Y8
	VBROADCASTI128 tail_own(DX), Y9
	VBROADCASTI128 tail_limit(DX), Y10
	BROADCAST(0x010a010a010a010a, X11, Y11) // 10, 1
	BROADCAST(0x0001006400010064, X12, Y12) // 100, 1
	BROADCAST(0x0001271000012710, X13, Y13) // 10000, 1
	BROADCAST(100000000, X14, Y14)
	VPXOR          Y7, Y7, Y7

block:
	QUADS(0, 2, X0, Y0)
	QUADS(1, 3, X1, Y1)
	VPACKUSDW Y1, Y0, Y0
	VPMADDWD  Y13, Y0, Y0 // two numbers of eight digits for each row
	VPSRLQ    $32, Y0, Y1
	VPMULUDQ  Y14, Y0, Y0
	VPADDQ    Y1, Y0, Y0
	VPSRLQ    $32, Y0, Y1
	VPOR      Y1, Y7, Y7
	VPSHUFD   $0x08, Y0, Y0
	VPERMQ    $0x08, Y0, Y0
	VMOVDQU   X0, (DI)
	ADDQ      $16, DI
	DECQ      CX
	JNZ       block
	VPTEST    Y7, Y7
	SETEQ     ret+32(FP)
	VZEROUPPER
	RET
