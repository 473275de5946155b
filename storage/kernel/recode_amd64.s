#include "textflag.h"

#define LOAD_TABLE \
	VMOVDQU (AX), Y8; \
	VMOVDQU 32(AX), Y9; \
	VMOVDQU 64(AX), Y10; \
	VMOVDQU 96(AX), Y11

// LOOK_UP leaves the entries of the eight codes at SI in Y1. The low three bits of a code choose within each register
// of the table, and the next two, moved to the sign, choose among them.
#define LOOK_UP \
	VMOVDQU   (SI), Y0; \
	VPERMD    Y8, Y0, Y1; \
	VPERMD    Y9, Y0, Y2; \
	VPERMD    Y10, Y0, Y3; \
	VPERMD    Y11, Y0, Y4; \
	VPSLLD    $28, Y0, Y5; \
	VPSLLD    $27, Y0, Y0; \
	VBLENDVPS Y5, Y2, Y1, Y1; \
	VBLENDVPS Y5, Y4, Y3, Y3; \
	VBLENDVPS Y0, Y3, Y1, Y1; \
	ADDQ      $32, SI

// func translateAVX2(dst, codes *int32, blocks int, table *SmallTable)
TEXT ·translateAVX2(SB), NOSPLIT, $0-32
	MOVQ dst+0(FP), DI
	MOVQ codes+8(FP), SI
	MOVQ blocks+16(FP), CX
	MOVQ table+24(FP), AX
	LOAD_TABLE

block:
	LOOK_UP
	VMOVDQU Y1, (DI)
	ADDQ    $32, DI
	DECQ    CX
	JNZ     block
	VZEROUPPER
	RET

#define OR_SHIFTED(x, at) \
	VPMOVZXDQ x, Y0; \
	VPSLLVQ   Y12, Y0, Y0; \
	VPOR      at(DI), Y0, Y0; \
	VMOVDQU   Y0, at(DI)

// func packSmallAVX2(words *uint64, codes *int32, valid *byte, blocks int, table *SmallTable, shift uint)
TEXT ·packSmallAVX2(SB), NOSPLIT, $0-48
	MOVQ         words+0(FP), DI
	MOVQ         codes+8(FP), SI
	MOVQ         valid+16(FP), R8
	MOVQ         blocks+24(FP), CX
	MOVQ         table+32(FP), AX
	VPBROADCASTQ shift+40(FP), Y12
	LOAD_TABLE

block:
	LOOK_UP
	TESTQ     R8, R8
	JZ        store
	VPMOVZXBD (R8), Y2
	VPSIGND   Y2, Y1, Y1 // zero where Y2 is
	ADDQ      $8, R8

store:
	VEXTRACTI128 $1, Y1, X2
	OR_SHIFTED(X1, 0)
	OR_SHIFTED(X2, 32)
	ADDQ         $64, DI
	DECQ         CX
	JNZ          block
	VZEROUPPER
	RET
