#include "textflag.h"

// func spreadCodesAVX2(codes *int32, valid *byte, rows, blocks, dense int) int
TEXT ·spreadCodesAVX2(SB), NOSPLIT, $0-48
	MOVQ codes+0(FP), DI
	MOVQ valid+8(FP), SI
	MOVQ rows+16(FP), BX
	MOVQ blocks+24(FP), CX
	MOVQ dense+32(FP), DX
	MOVQ $0x0101010101010101, R8

block:
	SUBQ      $8, BX
	MOVQ      (SI)(BX*1), AX
	IMULQ     R8, AX         // each byte counts the valid rows up to its own
	MOVQ      AX, R9
	SHRQ      $56, R9
	SUBQ      R9, DX
	CMPQ      DX, BX
	JHI       wrong          // validity and dense disagree: stay within codes
	SHLQ      $8, AX         // and now those before it
	VMOVQ     AX, X0
	VPMOVZXBD X0, Y0
	VPERMD    (DI)(DX*4), Y0, Y0
	VMOVDQU   Y0, (DI)(BX*4)
	DECQ      CX
	JNZ       block

wrong:
	MOVQ DX, ret+40(FP)
	VZEROUPPER
	RET
