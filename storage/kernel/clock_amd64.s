#include "textflag.h"

// This kernel divides an integer n < 2^51 by d as (n + 1/2) * (1/d), rounded down. That is exact: the quotient is at
// least 1/2d away from any integer, and the two roundings move it by less than (n + 1/2)/d * 2^-52.

#define BROADCAST(bits, x, y) \
	MOVQ         $bits, AX; \
	VMOVQ        AX, x; \
	VPBROADCASTQ x, y

// func clockUnitsAVX2(dst *int32, x *int64, blocks int, bias int64, shift int, perUnit, cycle, perCycle float64)
TEXT ·clockUnitsAVX2(SB), NOSPLIT, $0-64
	MOVQ         dst+0(FP), DI
	MOVQ         x+8(FP), SI
	MOVQ         blocks+16(FP), CX
	VPBROADCASTQ bias+24(FP), Y10
	VPBROADCASTQ shift+32(FP), Y11
	VBROADCASTSD perUnit+40(FP), Y12
	VBROADCASTSD cycle+48(FP), Y13
	VBROADCASTSD perCycle+56(FP), Y14
	BROADCAST(0x4330000000000000, X8, Y8) // 2^52
	BROADCAST(0x432fffffffffffff, X9, Y9) // 2^52 - 1/2
	BROADCAST(0x0007ffffffffffff, X6, Y6) // 2^51 - 1, which cuts only invalid times
	BROADCAST(0x3fe0000000000000, X7, Y7) // 1/2

block:
	VPADDQ       (SI), Y10, Y0
	VPSRLVQ      Y11, Y0, Y0
	VPAND        Y6, Y0, Y0
	VPOR         Y8, Y0, Y0
	VSUBPD       Y9, Y0, Y0 // n + 1/2
	VMULPD       Y12, Y0, Y0
	VROUNDPD     $3, Y0, Y0
	VADDPD       Y7, Y0, Y1
	VMULPD       Y14, Y1, Y1
	VROUNDPD     $3, Y1, Y1
	VFNMADD231PD Y13, Y1, Y0
	VCVTTPD2DQY  Y0, X0
	VMOVDQU      X0, (DI)
	ADDQ         $32, SI
	ADDQ         $16, DI
	DECQ         CX
	JNZ          block
	VZEROUPPER
	RET
