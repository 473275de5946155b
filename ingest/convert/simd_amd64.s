#include "go_asm.h"
#include "textflag.h"

// A csvscan.Field is a start and an end of 32 bits each. The end has two flags.
#define END_MASK $0x3fffffff

// The 32 bytes at masks+n select the last n bytes of a vector, and those at masks+64-n the first n.
DATA masks<>+32(SB)/8, $-1
DATA masks<>+40(SB)/8, $-1
DATA masks<>+48(SB)/8, $-1
DATA masks<>+56(SB)/8, $-1
GLOBL masks<>(SB), RODATA|NOPTR, $96

// ABSORB mixes Y1 into the hash in X0.
#define ABSORB \
	VEXTRACTI128 $1, Y1, X2; \
	VPXOR X1, X0, X0; \
	VAESENC X7, X0, X0; \
	VAESENC X2, X0, X0; \
	VAESENC X7, X0, X0; \
	VAESENC X7, X0, X0

// func probeAVX2(t *cellTable, data []byte, cells []csvscan.Field, codes []int32) (known int, hash uint32)
TEXT ·probeAVX2(SB), NOSPLIT, $0-92
	MOVQ t+0(FP), AX
	MOVQ cellTable_slots(AX), R8
	MOVQ (cellTable_slots+8)(AX), R9
	DECQ R9
	MOVQ cellTable_entries(AX), R10
	VMOVDQU cellTable_seed(AX), X7
	MOVQ cells_base+32(FP), R11
	MOVQ codes_base+56(FP), R12
	LEAQ masks<>+64(SB), R13
	XORL CX, CX
	JMP next

cell:
	MOVL (R11)(CX*8), SI
	MOVL 4(R11)(CX*8), BX
	SUBL SI, BX // the key
	MOVL BX, DX
	ANDL END_MASK, DX
	LEAQ (SI)(DX*1), AX
	CMPQ AX, data_len+16(FP)
	JA done // the caller fails its bounds check
	ADDQ data_base+8(FP), SI
	VMOVDQA X7, X0
	XORL DI, DI // offset of the last block
	CMPL DX, $32
	JA hashBlock

hashLast:
	NEGQ DX
	VMOVDQU (R13)(DX*1), Y3
	VPAND (SI)(DI*1), Y3, Y1
	ABSORB
	VMOVD X0, AX

slot:
	ANDL R9, AX
	MOVL (R8)(AX*4), DX
	INCL AX
	TESTL DX, DX
	JZ done
	ADDQ R10, DX
	CMPL BX, (DX)
	JNE slot
	VPXOR const_entryHeader(DX)(DI*1), Y1, Y2
	VPTEST Y3, Y2
	JNZ slot
	MOVQ DI, R14
	TESTQ DI, DI
	JNZ compareBlock

found:
	MOVL const_entryCode(DX), AX
	MOVL AX, (R12)(CX*4)
	INCQ CX

next:
	CMPQ CX, cells_len+40(FP)
	JB cell

done:
	MOVQ CX, known+80(FP)
	VMOVD X0, AX
	MOVL AX, hash+88(FP)
	VZEROUPPER
	RET

hashBlock:
	VMOVDQU (SI)(DI*1), Y1
	ABSORB
	ADDL $32, DI
	SUBL $32, DX
	CMPL DX, $32
	JA hashBlock
	JMP hashLast

compareBlock:
	VMOVDQU -32(SI)(R14*1), Y2
	VPXOR (const_entryHeader-32)(DX)(R14*1), Y2, Y2
	VPTEST Y2, Y2
	JNZ slot
	SUBQ $32, R14
	JNZ compareBlock
	JMP found

#define SPLAT(word, y) \
	MOVL word, AX; \
	VMOVD AX, X0; \
	VPBROADCASTD X0, y

// func shapesAVX2(data []byte, cells []csvscan.Field, shapes []shape, digits []int64, point byte) int
TEXT ·shapesAVX2(SB), NOSPLIT, $0-112
	MOVQ data_base+0(FP), SI
	MOVQ cells_base+24(FP), R11
	MOVQ shapes_base+48(FP), R12
	MOVQ digits_base+72(FP), R14
	LEAQ masks<>(SB), R13
	VPBROADCASTB point+96(FP), Y8
	SPLAT($0x30303030, Y9)
	SPLAT($0x09090909, Y10)
	SPLAT($0x010a010a, Y11) // 10, 1
	SPLAT($0x00010064, Y12) // 100, 1
	SPLAT($0x00012710, Y13) // 10000, 1
	XORL CX, CX
	JMP next

cell:
	MOVL (R11)(CX*8), DI
	MOVL 4(R11)(CX*8), DX
	ANDL END_MASK, DX
	CMPL DX, $32
	JBE done
	CMPQ DX, data_len+8(FP)
	JAE done
	MOVL DX, BX
	SUBQ DI, BX
	LEAQ -1(BX), AX
	CMPQ AX, $const_maxPlainBytes
	JAE other

	// R8 gets the flags, BX the length without the sign.
	XORL R8, R8
	XORL AX, AX
	CMPB (SI)(DI*1), $0x2d
	SETEQ R8
	ADDL R8, DI
	SUBL R8, BX
	CMPB (SI)(DI*1), $0x30
	SETEQ AX
	LEAL (R8)(AX*2), R8

	// R9 gets the number of bytes after the last point, R10 the scale, BX the number of digits.
	VMOVDQU -32(SI)(DX*1), Y0
	VMOVDQU -33(SI)(DX*1), Y1
	VPCMPEQB Y0, Y8, Y2
	VPMOVMSKB Y2, R9
	LZCNTL R9, R9
	JZ other
	CMPL R9, BX
	SBBL R10, R10
	ADDL R10, BX
	ANDL R9, R10

	// Move the whole digits over the point, and clear what precedes them.
	VMOVDQU (R13)(R9*1), Y2
	VPBLENDVB Y2, Y0, Y1, Y0
	VPSUBB Y9, Y0, Y0
	VPAND (R13)(BX*1), Y0, Y0
	VPSUBUSB Y10, Y0, Y1
	VPTEST Y1, Y1
	JNZ other
	SUBL R10, BX
	JZ other
	SHLL $const_shapeScaleShift, R8
	ORL R10, R8
	SHLL $const_shapeScaleShift, R8
	ORL BX, R8

	// Combine the digits into three numbers of eight.
	VPMADDUBSW Y11, Y0, Y0
	VPMADDWD Y12, Y0, Y0
	VEXTRACTI128 $1, Y0, X1
	VPACKUSDW X0, X1, X0
	VPMADDWD X13, X0, X0
	VPEXTRD $3, X0, AX
	VMOVQ X0, DX
	MOVL DX, BX
	SHRQ $32, DX
	IMULQ $100000000, AX
	ADDQ BX, AX
	IMULQ $100000000, AX
	JOS other
	ADDQ DX, AX
	JOS other

store:
	MOVW R8, (R12)(CX*2)
	MOVQ AX, (R14)(CX*8)
	INCQ CX

next:
	CMPQ CX, cells_len+32(FP)
	JB cell

done:
	MOVQ CX, ret+104(FP)
	VZEROUPPER
	RET

other:
	XORL R8, R8
	XORL AX, AX
	JMP store
