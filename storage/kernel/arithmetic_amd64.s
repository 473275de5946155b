#include "textflag.h"

// AVX2 has no minimum of 64-bit integers: compare, then blend.
#define BOUNDS(x, lo, hi) \
	VPCMPGTQ  x, lo, Y6; \
	VPCMPGTQ  hi, x, Y7; \
	VBLENDVPD Y6, x, lo, lo; \
	VBLENDVPD Y7, x, hi, hi

// func boundsInt64AVX2(lanes *[16]int64, values *int64, blocks int)
TEXT ·boundsInt64AVX2(SB), NOSPLIT, $0-24
	MOVQ    lanes+0(FP), DI
	MOVQ    values+8(FP), SI
	MOVQ    blocks+16(FP), CX
	VMOVDQU (SI), Y0
	VMOVDQU 32(SI), Y1
	VMOVDQU Y0, Y2
	VMOVDQU Y1, Y3

block:
	VMOVDQU (SI), Y4
	VMOVDQU 32(SI), Y5
	BOUNDS(Y4, Y0, Y2)
	BOUNDS(Y5, Y1, Y3)
	ADDQ    $64, SI
	DECQ    CX
	JNZ     block
	VMOVDQU Y0, (DI)
	VMOVDQU Y1, 32(DI)
	VMOVDQU Y2, 64(DI)
	VMOVDQU Y3, 96(DI)
	VZEROUPPER
	RET

// func boundsUint32AVX2(lanes *[16]uint32, values *uint32, blocks int)
TEXT ·boundsUint32AVX2(SB), NOSPLIT, $0-24
	MOVQ    lanes+0(FP), DI
	MOVQ    values+8(FP), SI
	MOVQ    blocks+16(FP), CX
	VMOVDQU (SI), Y0
	VMOVDQU Y0, Y1

block:
	VPMINUD (SI), Y0, Y0
	VPMAXUD (SI), Y1, Y1
	ADDQ    $32, SI
	DECQ    CX
	JNZ     block
	VMOVDQU Y0, (DI)
	VMOVDQU Y1, 32(DI)
	VZEROUPPER
	RET

// AVX2 has no signed shift of 64-bit integers, so each upper half is biased by 2^31.
#define ADD_HALVES(at) \
	VPADDQ at(SI), Y0, Y0; \
	VPXOR  at(SI), Y2, Y3; \
	VPSRLQ $32, Y3, Y3; \
	VPADDQ Y3, Y1, Y1

// func sumHalvesAVX2(lanes *[8]int64, values *int64, blocks int)
TEXT ·sumHalvesAVX2(SB), NOSPLIT, $0-24
	MOVQ     lanes+0(FP), DI
	MOVQ     values+8(FP), SI
	MOVQ     blocks+16(FP), CX
	VPXOR    Y0, Y0, Y0
	VPXOR    Y1, Y1, Y1
	VPCMPEQD Y2, Y2, Y2
	VPSLLQ   $63, Y2, Y2

block:
	ADD_HALVES(0)
	ADD_HALVES(32)
	ADDQ    $64, SI
	DECQ    CX
	JNZ     block
	VMOVDQU Y0, (DI)
	VMOVDQU Y1, 32(DI)
	VZEROUPPER
	RET

// func mulSigned(dst, a, b *int64, n int) (overflow bool)
TEXT ·mulSigned(SB), NOSPLIT, $0-33
	MOVQ dst+0(FP), DI
	MOVQ a+8(FP), SI
	MOVQ b+16(FP), R8
	MOVQ n+24(FP), CX
	MOVB $0, overflow+32(FP)
	XORL BX, BX

next:
	MOVQ  (SI)(BX*8), AX
	IMULQ (R8)(BX*8), AX
	JOS   wrapped

store:
	MOVQ AX, (DI)(BX*8)
	INCQ BX
	CMPQ BX, CX
	JNE  next
	RET

wrapped:
	MOVB $1, overflow+32(FP)
	JMP  store

// func mulSignedWide(dst *decimal.Int128, a, b *int64, n int)
TEXT ·mulSignedWide(SB), NOSPLIT, $0-32
	MOVQ dst+0(FP), DI
	MOVQ a+8(FP), SI
	MOVQ b+16(FP), R8
	MOVQ n+24(FP), CX
	XORL BX, BX

next:
	MOVQ  (SI)(BX*8), AX
	IMULQ (R8)(BX*8)
	MOVQ  AX, 8(DI)
	MOVQ  DX, (DI)
	ADDQ  $16, DI
	INCQ  BX
	CMPQ  BX, CX
	JNE   next
	RET

#define ADD_OFFSETS(i, y) \
	VPMOVZXDQ (16*i)(SI), y; \
	VPMULUDQ  Y5, y, y; \
	VPADDQ    Y4, y, y; \
	VMOVDQU   y, (32*i)(DI)

// func addOffsetsAVX2(dst *int64, n *uint32, blocks int, base, step int64)
TEXT ·addOffsetsAVX2(SB), NOSPLIT, $0-40
	MOVQ         dst+0(FP), DI
	MOVQ         n+8(FP), SI
	MOVQ         blocks+16(FP), CX
	VPBROADCASTQ base+24(FP), Y4
	VPBROADCASTQ step+32(FP), Y5

block:
	ADD_OFFSETS(0, Y0)
	ADD_OFFSETS(1, Y1)
	ADD_OFFSETS(2, Y2)
	ADD_OFFSETS(3, Y3)
	ADDQ $64, SI
	ADDQ $128, DI
	DECQ CX
	JNZ  block
	VZEROUPPER
	RET

// Adding the bits of 1.5 * 2^52, which Y8 holds, turns a small integer into that double plus the integer.
#define TO_DOUBLE(from, y) \
	VPADDQ from, Y8, y; \
	VSUBPD Y8, y, y

#define TO_INT(y, to) \
	VADDPD  Y8, y, y; \
	VPSUBQ  Y8, y, y; \
	VMOVDQU y, to

// func divRemAVX2(q, rest, a, b *int64, blocks int, factor, half float64)
TEXT ·divRemAVX2(SB), NOSPLIT, $0-56
	MOVQ         q+0(FP), DI
	MOVQ         rest+8(FP), DX
	MOVQ         a+16(FP), SI
	MOVQ         b+24(FP), R8
	MOVQ         blocks+32(FP), CX
	MOVQ         $0x4338000000000000, AX
	VMOVQ        AX, X8
	VPBROADCASTQ X8, Y8
	VBROADCASTSD factor+40(FP), Y9
	VBROADCASTSD half+48(FP), Y10
	VPCMPEQQ     Y11, Y11, Y11
	VPSLLQ       $63, Y11, Y11 // the sign bit
	XORL         BX, BX

block:
	TO_DOUBLE((SI)(BX*1), Y0)
	TO_DOUBLE((R8)(BX*1), Y1)
	VMULPD   Y9, Y0, Y0
	VMULPD   Y10, Y1, Y2
	VANDPD   Y11, Y0, Y3
	VORPD    Y3, Y2, Y2
	VADDPD   Y0, Y2, Y2
	VDIVPD   Y1, Y2, Y2
	VROUNDPD $3, Y2, Y2 // toward zero
	VMULPD   Y2, Y1, Y1
	VSUBPD   Y1, Y0, Y0
	TO_INT(Y2, (DI)(BX*1))
	TO_INT(Y0, (DX)(BX*1))
	ADDQ     $32, BX
	DECQ     CX
	JNZ      block
	VZEROUPPER
	RET

// func divConstAVX2(dst, a *int64, blocks int, d, above, below float64)
TEXT ·divConstAVX2(SB), NOSPLIT, $0-48
	MOVQ         dst+0(FP), DI
	MOVQ         a+8(FP), SI
	MOVQ         blocks+16(FP), CX
	MOVQ         $0x4338000000000000, AX
	VMOVQ        AX, X8
	VPBROADCASTQ X8, Y8
	VBROADCASTSD d+24(FP), Y9
	VBROADCASTSD above+32(FP), Y10
	VBROADCASTSD below+40(FP), Y11
	XORL         BX, BX

block:
	TO_DOUBLE((SI)(BX*1), Y0)
	VBLENDVPD Y0, Y11, Y10, Y1 // by the sign
	VADDPD    Y1, Y0, Y0
	VDIVPD    Y9, Y0, Y0
	VROUNDPD  $3, Y0, Y0       // toward zero
	TO_INT(Y0, (DI)(BX*1))
	ADDQ      $32, BX
	DECQ      CX
	JNZ       block
	VZEROUPPER
	RET

// func narrowOffsetsAVX2(dst *uint32, values *int64, blocks int, middle, step int64, perStep float64) bool
TEXT ·narrowOffsetsAVX2(SB), NOSPLIT, $0-49
	MOVQ         dst+0(FP), DI
	MOVQ         values+8(FP), SI
	MOVQ         blocks+16(FP), CX
	VPBROADCASTQ middle+24(FP), Y9
	VPBROADCASTQ step+32(FP), Y10
	VBROADCASTSD perStep+40(FP), Y11
	MOVQ         $0x4338000000000000, AX
	VMOVQ        AX, X8
	VPBROADCASTQ X8, Y8
	VPCMPEQD     X12, X12, X12
	VPSLLD       $31, X12, X12
	VPXOR        Y7, Y7, Y7

block:
	VMOVDQU (SI), Y0
	VPSUBQ  Y9, Y0, Y0
	TO_DOUBLE(Y0, Y1)

	// The quotient of doubles is a guess, in the low half of each lane. Multiplying it back in integers proves it.
	VFMADD213PD Y8, Y11, Y1
	VPMULDQ     Y10, Y1, Y2
	VPXOR       Y0, Y2, Y2
	VPOR        Y2, Y7, Y7
	VPSHUFD     $0x08, Y1, Y1
	VPERMQ      $0x08, Y1, Y1
	VPXOR       X12, X1, X1
	VMOVDQU     X1, (DI)
	ADDQ        $32, SI
	ADDQ        $16, DI
	DECQ        CX
	JNZ         block
	VPTEST      Y7, Y7
	SETEQ       ret+48(FP)
	VZEROUPPER
	RET
