#include "go_asm.h"
#include "textflag.h"

// HEX turns the UUID in each half of x into the characters that pick, high and less describe, in out.
#define HEX(x, pick, high, less, nibble, digits, tmp, out) \
	VPSHUFB   pick, x, out; \
	VPSRLW    $4, out, tmp; \
	VPBLENDVB high, tmp, out, out; \
	VPAND     nibble, out, out; \
	VPSHUFB   out, digits, out; \
	VPSUBB    less, out, out

// func formatUUIDsAVX2(dst *byte, src *decimal.Int128, n int, l *uuidLayout)
TEXT ·formatUUIDsAVX2(SB), NOSPLIT, $0-32
	MOVQ           dst+0(FP), DI
	MOVQ           src+8(FP), SI
	MOVQ           n+16(FP), CX
	MOVQ           l+24(FP), DX
	VMOVDQU        uuidLayout_pick(DX), Y8
	VMOVDQU        uuidLayout_high(DX), Y9
	VMOVDQU        uuidLayout_less(DX), Y10
	VMOVDQU        (uuidLayout_pick+20)(DX), X11
	VMOVDQU        (uuidLayout_high+20)(DX), X12
	VMOVDQU        (uuidLayout_less+20)(DX), X13
	VBROADCASTI128 uuidLayout_digits(DX), Y14
	MOVQ           $0x0f, AX
	VMOVQ          AX, X7
	VPBROADCASTB   X7, Y7

next:
	VBROADCASTI128 (SI), Y0
	HEX(Y0, Y8, Y9, Y10, Y7, Y14, Y1, Y2)
	HEX(X0, X11, X12, X13, X7, X14, X1, X3)
	VMOVDQU        Y2, (DI)
	VMOVDQU        X3, 20(DI)
	ADDQ           $16, SI
	ADDQ           $const_UUIDLen, DI
	DECQ           CX
	JNZ            next
	VZEROUPPER
	RET
