#include "textflag.h"
#include "go_asm.h"

// These are the twins of logOf and expOf in pow.go, operation for operation, and use the same names. R8 points at
// powTable and R9 at a powConstants.

// STEP sets to to the offset in powTable of the row whose number is in its lowest bits.
#define STEP(to) \
	ANDL   $(const_powSteps-1), to; \
	IMUL3L $powStep__size, to, to

#define LOG_STEP(from, to) \
	MOVQ from, to; \
	ADDQ R14, to; \
	SHRQ $const_stepBits, to; \
	STEP(to)

// PAIRS loads two neighbouring fields from the rows at R10 to R13. It uses Y14 and Y15.
#define PAIRS(field, first, second) \
	VMOVUPD     field(R8)(R10*1), X14; \
	VMOVUPD     field(R8)(R11*1), X15; \
	VINSERTF128 $1, field(R8)(R12*1), Y14, Y14; \
	VINSERTF128 $1, field(R8)(R13*1), Y15, Y15; \
	VUNPCKLPD   Y15, Y14, first; \
	VUNPCKHPD   Y15, Y14, second

// SUM is sumOf. It leaves lo in a.
#define SUM(a, b, hi) \
	VADDPD b, a, hi; \
	VSUBPD hi, a, a; \
	VADDPD b, a, a

// LINEAR sets to to FMA(x, slope, offset), for two constants.
#define LINEAR(x, slope, offset, to) \
	VMOVUPD     offset, to; \
	VFMADD231PD slope, x, to

// func scaledLogsAVX2(hi, lo, x *float64, blocks int, factor *pair, table *powStep, k *powConstants)
TEXT ·scaledLogsAVX2(SB), NOSPLIT, $0-56
	MOVQ         hi+0(FP), DI
	MOVQ         lo+8(FP), DX
	MOVQ         x+16(FP), SI
	MOVQ         blocks+24(FP), CX
	MOVQ         factor+32(FP), AX
	MOVQ         table+40(FP), R8
	MOVQ         k+48(FP), R9
	MOVQ         powConstants_toStep(R9), R14
	VBROADCASTSD pair_hi(AX), Y12
	VBROADCASTSD pair_lo(AX), Y13
	XORL         BX, BX

block:
	LOG_STEP(0(SI)(BX*1), R10)
	LOG_STEP(8(SI)(BX*1), R11)
	LOG_STEP(16(SI)(BX*1), R12)
	LOG_STEP(24(SI)(BX*1), R13)
	PAIRS(powStep_inverse, Y3, Y4) // inverse, log.hi
	PAIRS(powStep_log, Y4, Y5)     // log.hi, log.lo

	VMOVUPD (SI)(BX*1), Y0
	VPADDQ  powConstants_toStep(R9), Y0, Y1
	VPSRLQ  $52, Y1, Y1                       // doublings + 1023
	VPSLLQ  $52, Y1, Y2
	VPSUBQ  Y2, Y0, Y2
	VPADDQ  powConstants_one(R9), Y2, Y2      // z
	VPOR    powConstants_integers(R9), Y1, Y1
	VSUBPD  powConstants_unbias(R9), Y1, Y1   // k

	// Y0 becomes all ones, a NaN, for a number that is not positive and normal.
	VCMPPD $0x19, powConstants_smallest(R9), Y0, Y11
	VCMPPD $0x16, powConstants_largest(R9), Y0, Y0
	VORPD  Y11, Y0, Y0

	VMULPD      Y3, Y2, Y6                     // ratio
	VFMSUB213PD Y6, Y3, Y2                     // lost
	VSUBPD      powConstants_one(R9), Y6, Y6   // r
	VMULPD      Y6, Y6, Y7                     // square
	VFMADD231PD powConstants_ln2Hi(R9), Y1, Y4
	VFMADD231PD powConstants_ln2Lo(R9), Y1, Y5
	SUM(Y4, Y6, Y8)                            // first
	VMULPD      powConstants_minusHalf(R9), Y7, Y1
	SUM(Y8, Y1, Y9)                            // second
	VADDPD      Y4, Y5, Y5
	VADDPD      Y8, Y5, Y5                     // rest

	VSUBPD      Y6, Y7, Y1
	VFMADD213PD Y2, Y2, Y1
	VMOVAPD     Y7, Y2
	VFMSUB231PD Y6, Y6, Y2
	VFMADD231PD powConstants_minusHalf(R9), Y2, Y1
	VADDPD      Y1, Y5, Y5

	LINEAR(Y6, powConstants_logSeries+5*32(R9), powConstants_logSeries+4*32(R9), Y1)
	VFMADD231PD powConstants_logSeries+6*32(R9), Y7, Y1
	LINEAR(Y6, powConstants_logSeries+3*32(R9), powConstants_logSeries+2*32(R9), Y2)
	VFMADD231PD Y1, Y7, Y2
	LINEAR(Y6, powConstants_logSeries+1*32(R9), powConstants_logSeries+0*32(R9), Y1)
	VFMADD231PD Y2, Y7, Y1                     // series
	VMULPD      Y6, Y7, Y7
	VFMADD231PD Y1, Y7, Y5
	SUM(Y9, Y5, Y1)

	// The pair in Y1 and Y9 times the factor.
	VMULPD      Y12, Y1, Y2
	VMOVAPD     Y2, Y3
	VFMSUB231PD Y12, Y1, Y3
	VFMADD231PD Y13, Y1, Y3
	VFMADD231PD Y12, Y9, Y3
	SUM(Y2, Y3, Y1)
	VORPD       Y0, Y1, Y1
	VMOVUPD     Y1, (DI)(BX*1)
	VMOVUPD     Y2, (DX)(BX*1)
	ADDQ        $32, BX
	DECQ        CX
	JNZ         block
	VZEROUPPER
	RET

#define EXP_STEP(from, to) \
	MOVL from, to; \
	STEP(to)

// func expsAVX2(dst, hi, lo *float64, blocks int, table *powStep, k *powConstants)
TEXT ·expsAVX2(SB), NOSPLIT, $0-48
	MOVQ dst+0(FP), DI
	MOVQ hi+8(FP), SI
	MOVQ lo+16(FP), DX
	MOVQ blocks+24(FP), CX
	MOVQ table+32(FP), R8
	MOVQ k+40(FP), R9
	XORL BX, BX

block:
	VMOVUPD (SI)(BX*1), Y0
	LINEAR(Y0, powConstants_stepsPerUnit(R9), powConstants_rounder(R9), Y1) // n is in the low bits
	VMOVUPD Y1, (DI)(BX*1)
	EXP_STEP(0(DI)(BX*1), R10)
	EXP_STEP(8(DI)(BX*1), R11)
	EXP_STEP(16(DI)(BX*1), R12)
	EXP_STEP(24(DI)(BX*1), R13)
	PAIRS(powStep_root, Y8, Y9)

	VSUBPD      powConstants_rounder(R9), Y1, Y2 // steps
	VMOVAPD     Y0, Y3
	VFMADD231PD powConstants_stepHi(R9), Y2, Y3
	VMOVUPD     (DX)(BX*1), Y4
	VFMADD231PD powConstants_stepLo(R9), Y2, Y4
	VADDPD      Y4, Y3, Y3                       // r
	VMULPD      Y3, Y3, Y4                       // square

	LINEAR(Y3, powConstants_expSeries+3*32(R9), powConstants_expSeries+2*32(R9), Y5)
	VFMADD231PD powConstants_expSeries+4*32(R9), Y4, Y5
	LINEAR(Y3, powConstants_expSeries+1*32(R9), powConstants_expSeries+0*32(R9), Y6)
	VFMADD231PD Y5, Y4, Y6                       // series
	VFMADD231PD Y6, Y4, Y3
	VFMADD231PD Y3, Y8, Y9
	VADDPD      Y9, Y8, Y8                       // z

	VPSRLQ  $7, Y1, Y1
	VPSLLQ  $52, Y1, Y1
	VPADDQ  Y1, Y8, Y8
	VMULPD  Y0, Y0, Y0
	VCMPPD  $0x16, powConstants_maxSquare(R9), Y0, Y0 // a NaN if the result may not be normal
	VORPD   Y0, Y8, Y8
	VMOVUPD Y8, (DI)(BX*1)
	ADDQ    $32, BX
	DECQ    CX
	JNZ     block
	VZEROUPPER
	RET
