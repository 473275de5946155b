#include "textflag.h"

// func compareDoublesAVX2(dst *int64, a, b *float64, blocks, step int, outcomes *[4]int64)
TEXT ·compareDoublesAVX2(SB), NOSPLIT, $0-48
	MOVQ         dst+0(FP), DI
	MOVQ         a+8(FP), SI
	MOVQ         b+16(FP), R8
	MOVQ         blocks+24(FP), CX
	MOVQ         step+32(FP), DX
	MOVQ         outcomes+40(FP), AX
	VPBROADCASTQ (AX), Y8
	VPBROADCASTQ 8(AX), Y9
	VPBROADCASTQ 16(AX), Y10
	VPXOR        Y9, Y8, Y8   // how less differs from equal
	VPXOR        Y9, Y10, Y10 // and greater

block:
	VMOVUPD (SI), Y0
	VMOVUPD (R8), Y1
	VCMPPD  $0x19, Y1, Y0, Y2 // a < b, or either is NaN
	VCMPPD  $0x19, Y0, Y1, Y3
	VCMPPD  $7, Y0, Y0, Y0    // a is not NaN
	VCMPPD  $7, Y1, Y1, Y1
	VPAND   Y0, Y2, Y2
	VPAND   Y1, Y3, Y3
	VPAND   Y8, Y2, Y2
	VPAND   Y10, Y3, Y3
	VPXOR   Y9, Y2, Y2
	VPXOR   Y3, Y2, Y2
	VMOVDQU Y2, (DI)
	ADDQ    $32, SI
	ADDQ    $32, DI
	ADDQ    DX, R8
	DECQ    CX
	JNZ     block
	VZEROUPPER
	RET

// func floatKeysAVX2(dst *int64, a *float64, blocks int)
TEXT ·floatKeysAVX2(SB), NOSPLIT, $0-24
	MOVQ     dst+0(FP), DI
	MOVQ     a+8(FP), SI
	MOVQ     blocks+16(FP), CX
	VPXOR    Y8, Y8, Y8
	VPCMPEQQ Y9, Y9, Y9
	VPSRLQ   $1, Y9, Y9 // the largest key

block:
	VADDPD    (SI), Y8, Y0   // no -0
	VCMPPD    $3, Y0, Y0, Y1 // NaN
	VPCMPGTQ  Y0, Y8, Y2     // negative
	VPAND     Y9, Y2, Y2
	VPXOR     Y2, Y0, Y0
	VBLENDVPD Y1, Y9, Y0, Y0
	VMOVDQU   Y0, (DI)
	ADDQ      $32, SI
	ADDQ      $32, DI
	DECQ      CX
	JNZ       block
	VZEROUPPER
	RET

// Y0 minus itself is 0 if it is finite, and NaN otherwise. Y9 collects the bits of those differences.
#define STORE_AND_LOOP(label) \
	VMOVUPD Y0, (DI)(BX*1); \
	VSUBPD  Y0, Y0, Y0; \
	VORPD   Y0, Y9, Y9; \
	ADDQ    $32, BX; \
	DECQ    CX; \
	JNZ     label; \
	JMP     done

// func combineDoublesAVX2(dst, a, b *float64, blocks int, op byte) (finite bool)
TEXT ·combineDoublesAVX2(SB), NOSPLIT, $0-41
	MOVQ  dst+0(FP), DI
	MOVQ  a+8(FP), SI
	MOVQ  b+16(FP), R8
	MOVQ  blocks+24(FP), CX
	MOVB  op+32(FP), AX
	VPXOR Y8, Y8, Y8
	VPXOR Y9, Y9, Y9
	XORL  BX, BX
	CMPB  AX, $'-'
	JEQ   subtract
	CMPB  AX, $'*'
	JEQ   multiply

add:
	VMOVUPD (SI)(BX*1), Y0
	VADDPD  (R8)(BX*1), Y0, Y0
	STORE_AND_LOOP(add)

subtract:
	VMOVUPD (SI)(BX*1), Y0
	VSUBPD  (R8)(BX*1), Y0, Y0
	STORE_AND_LOOP(subtract)

multiply:
	VMOVUPD (SI)(BX*1), Y0
	VMULPD  (R8)(BX*1), Y0, Y0
	VADDPD  Y8, Y0, Y0 // no -0
	STORE_AND_LOOP(multiply)

done:
	VPTEST Y9, Y9
	SETEQ  finite+40(FP)
	VZEROUPPER
	RET
