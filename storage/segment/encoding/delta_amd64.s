#include "go_asm.h"
#include "textflag.h"

// FOUR unpacks the pairs at two offsets and stores their running sums. Y14 holds the last sum in every lane.
#define FOUR(first, second, shuffle, shift, out) \
	VMOVDQU     (SI)(first*1), X0; \
	VINSERTI128 $1, (SI)(second*1), Y0, Y0; \
	VPSHUFB     shuffle, Y0, Y0; \
	VPSRLVQ     shift, Y0, Y0; \
	VPAND       Y12, Y0, Y0; \
	VPADDQ      Y13, Y0, Y0; \
	VPSLLDQ     $8, Y0, Y1; \
	VPADDQ      Y1, Y0, Y0; \
	VPERMQ      $0x55, Y0, Y1; \
	VPBLENDD    $0xf0, Y1, Y7, Y1; \
	VPADDQ      Y1, Y0, Y0; \
	VPADDQ      Y14, Y0, Y0; \
	VMOVDQU     Y0, out; \
	VPERMQ      $0xff, Y0, Y14

// func addDeltasAVX2(dst *int64, packed *byte, groups int, layout *deltaLayout, last, least int64)
TEXT ·addDeltasAVX2(SB), NOSPLIT, $0-48
	MOVQ         dst+0(FP), DI
	MOVQ         packed+8(FP), SI
	MOVQ         groups+16(FP), CX
	MOVQ         layout+24(FP), AX
	VPBROADCASTQ last+32(FP), Y14
	VPBROADCASTQ least+40(FP), Y13
	VPBROADCASTQ deltaLayout_mask(AX), Y12
	VMOVDQU      deltaLayout_shuffle(AX), Y8
	VMOVDQU      deltaLayout_shuffle+32(AX), Y9
	VMOVDQU      deltaLayout_shift(AX), Y10
	VMOVDQU      deltaLayout_shift+32(AX), Y11
	MOVQ         deltaLayout_pairs(AX), R8
	MOVQ         deltaLayout_pairs+8(AX), R9
	MOVQ         deltaLayout_pairs+16(AX), R10
	MOVQ         deltaLayout_pairs+24(AX), R11
	MOVQ         deltaLayout_width(AX), BX
	VPXOR        Y7, Y7, Y7

group:
	FOUR(R8, R9, Y8, Y10, (DI))
	FOUR(R10, R11, Y9, Y11, 32(DI))
	ADDQ BX, SI
	ADDQ $64, DI
	DECQ CX
	JNZ  group
	VZEROUPPER
	RET
