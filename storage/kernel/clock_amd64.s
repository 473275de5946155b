#include "textflag.h"

// These kernels divide an integer n < 2^51 by d as (n + 1/2) * (1/d), rounded down. That is exact: the quotient is at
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

// DAYS turns four times into days since lo. Earlier times wrap around to over 10^8 days.
#define DAYS(at, y, x) \
	VMOVDQU     at(SI), y; \
	VPSUBQ      Y10, y, y; \
	VPSRLVQ     Y11, y, y; \
	VPOR        Y8, y, y; \
	VSUBPD      Y9, y, y; \
	VMULPD      Y12, y, y; \
	VCVTTPD2DQY y, x

// func dayCodesAVX2(dst *int32, x *int64, blocks int, lo int64, shift int, perDay float64, table *int32, days int) bool
TEXT ·dayCodesAVX2(SB), NOSPLIT, $0-65
	MOVQ         dst+0(FP), DI
	MOVQ         x+8(FP), SI
	MOVQ         blocks+16(FP), CX
	VPBROADCASTQ lo+24(FP), Y10
	VPBROADCASTQ shift+32(FP), Y11
	VBROADCASTSD perDay+40(FP), Y12
	MOVQ         table+48(FP), DX
	MOVQ         days+56(FP), AX
	VMOVQ        AX, X13
	VPBROADCASTD X13, Y13
	BROADCAST(0x4330000000000000, X8, Y8) // 2^52
	BROADCAST(0x432fffffffffffff, X9, Y9) // 2^52 - 1/2
	VPXOR        Y7, Y7, Y7

block:
	DAYS(0, Y0, X0)
	DAYS(32, Y1, X1)
	VINSERTI128 $1, X1, Y0, Y0
	VPCMPGTD    Y0, Y13, Y1
	VPCMPEQD    Y2, Y2, Y2
	VPGATHERDD  Y1, (DX)(Y0*4), Y2
	VMOVDQU     Y2, (DI)
	VPOR        Y2, Y7, Y7
	ADDQ        $64, SI
	ADDQ        $32, DI
	DECQ        CX
	JNZ         block
	VMOVMSKPS   Y7, AX
	TESTL       AX, AX
	SETNE       ret+64(FP)
	VZEROUPPER
	RET
