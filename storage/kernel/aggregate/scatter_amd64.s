#include "go_asm.h"
#include "textflag.h"

// DI states, R8 their number, DX groups, CX rows, BX the current row.
#define AHEAD 24

#define BEGIN \
	XORL BX, BX; \
	SUBQ $AHEAD, CX; \
	JLE  done

#define NEXT \
	INCQ BX; \
	CMPQ BX, CX; \
	JNE  row

// Adds R9 to the cell of the current row. A prefetch never faults, so its index needs no check.
#define ADD_TO_CELL \
	MOVL       (4*AHEAD)(DX)(BX*4), AX; \
	ADDQ       AX, AX; \
	PREFETCHT0 (DI)(AX*8); \
	MOVL       (DX)(BX*4), AX; \
	CMPQ       AX, R8; \
	JCC        done; \
	SHLQ       $4, AX; \
	ADDQ       DI, AX; \
	ADDQ       sumCell_lo(AX), R9; \
	JOS        done; \
	MOVQ       R9, sumCell_lo(AX); \
	ADDQ       $1, sumCell_n(AX)

// func scatterValues(cells []sumCell, values []int64, groups []int32) int
TEXT ·scatterValues(SB), NOSPLIT, $0-80
	MOVQ cells_base+0(FP), DI
	MOVQ cells_len+8(FP), R8
	MOVQ values_base+24(FP), SI
	MOVQ values_len+32(FP), CX
	MOVQ groups_base+48(FP), DX
	BEGIN

row:
	MOVQ (SI)(BX*8), R9
	ADD_TO_CELL
	NEXT

done:
	MOVQ BX, ret+72(FP)
	RET

// func scatterEntries(cells []sumCell, entries []int64, codes, groups []int32) int
TEXT ·scatterEntries(SB), NOSPLIT, $0-104
	MOVQ cells_base+0(FP), DI
	MOVQ cells_len+8(FP), R8
	MOVQ entries_base+24(FP), R10
	MOVQ entries_len+32(FP), R11
	MOVQ codes_base+48(FP), SI
	MOVQ codes_len+56(FP), CX
	MOVQ groups_base+72(FP), DX
	BEGIN

row:
	MOVL (SI)(BX*4), R9
	CMPQ R9, R11
	JCC  done
	MOVQ (R10)(R9*8), R9
	ADD_TO_CELL
	NEXT

done:
	MOVQ BX, ret+96(FP)
	RET

// func scatterOnes(counts []int64, groups []int32) int
TEXT ·scatterOnes(SB), NOSPLIT, $0-56
	MOVQ counts_base+0(FP), DI
	MOVQ counts_len+8(FP), R8
	MOVQ groups_base+24(FP), DX
	MOVQ groups_len+32(FP), CX
	BEGIN

row:
	MOVL       (4*AHEAD)(DX)(BX*4), AX
	PREFETCHT0 (DI)(AX*8)
	MOVL       (DX)(BX*4), AX
	CMPQ       AX, R8
	JCC        done
	ADDQ       $1, (DI)(AX*8)
	NEXT

done:
	MOVQ BX, ret+48(FP)
	RET

// func scatterWide(sums []uint64, counts []int64, values []decimal.Int128, groups []int32) int
TEXT ·scatterWide(SB), NOSPLIT, $0-104
	MOVQ sums_base+0(FP), R10
	MOVQ counts_base+24(FP), DI
	MOVQ counts_len+32(FP), R8
	MOVQ values_base+48(FP), SI
	MOVQ values_len+56(FP), CX
	MOVQ groups_base+72(FP), DX
	BEGIN

row:
	MOVL       (4*AHEAD)(DX)(BX*4), AX
	PREFETCHT0 (DI)(AX*8)
	LEAQ       (AX)(AX*2), AX
	PREFETCHT0 8(R10)(AX*8)
	MOVL       (DX)(BX*4), AX
	CMPQ       AX, R8
	JCC        done
	ADDQ       $1, (DI)(AX*8)
	LEAQ       (AX)(AX*2), AX
	LEAQ       (R10)(AX*8), AX
	MOVQ       8(SI), R9       // Lo
	MOVQ       (SI), R11       // Hi
	MOVQ       R11, R12
	SARQ       $63, R12
	ADDQ       (AX), R9
	ADCQ       8(AX), R11
	ADCQ       16(AX), R12
	MOVQ       R9, (AX)
	MOVQ       R11, 8(AX)
	MOVQ       R12, 16(AX)
	ADDQ       $16, SI
	NEXT

done:
	MOVQ BX, ret+96(FP)
	RET
