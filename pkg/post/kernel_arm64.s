#include "textflag.h"

// Four labels. V0 to V15 hold the four rows of one block of each; the states stay in memory,
// at R0. R4 to R7 point to the scratch memory of the lanes.

DATA rotate8<>+0(SB)/8, $0x0605040702010003
DATA rotate8<>+8(SB)/8, $0x0e0d0c0f0a09080b
GLOBL rotate8<>(SB), RODATA|NOPTR, $16

// ROWS applies a step to the rows of each label, with a spare register. The four are
// independent, so the processor overlaps them.
#define ROWS(OP) \
	OP(V0, V1, V2, V3, V16); OP(V4, V5, V6, V7, V17); \
	OP(V8, V9, V10, V11, V18); OP(V12, V13, V14, V15, V19)

#define ROT16(a, b, c, d, t) VADD b.S4, a.S4, a.S4; VEOR a.B16, d.B16, d.B16; VREV32 d.H8, d.H8
#define ROT12(a, b, c, d, t) VADD d.S4, c.S4, c.S4; VEOR c.B16, b.B16, t.B16; VSHL $12, t.S4, b.S4; VSRI $20, t.S4, b.S4
#define ROT8(a, b, c, d, t) VADD b.S4, a.S4, a.S4; VEOR a.B16, d.B16, d.B16; VTBL V31.B16, [d.B16], d.B16
#define ROT7(a, b, c, d, t) VADD d.S4, c.S4, c.S4; VEOR c.B16, b.B16, t.B16; VSHL $7, t.S4, b.S4; VSRI $25, t.S4, b.S4

#define TURN(bytes, r) VEXT $bytes, r.B16, r.B16, r.B16
#define DIAGONALS(a, b, c, d, t) TURN(4, b); TURN(8, c); TURN(12, d)
#define COLUMNS(a, b, c, d, t) TURN(12, b); TURN(8, c); TURN(4, d)

#define ROUND ROWS(ROT16); ROWS(ROT12); ROWS(ROT8); ROWS(ROT7)
#define DOUBLE ROUND; ROWS(DIAGONALS); ROUND; ROWS(COLUMNS)

// LANES applies a step to the block at an offset of each state, whose address is in R8.
#define LANES(OP, off) \
	ADD $(off), R0, R8; OP(V0, V1, V2, V3, R4); \
	ADD $(off+128), R0, R8; OP(V4, V5, V6, V7, R5); \
	ADD $(off+256), R0, R8; OP(V8, V9, V10, V11, R6); \
	ADD $(off+384), R0, R8; OP(V12, V13, V14, V15, R7)

#define LOAD(a, b, c, d, lane) VLD1 (R8), [a.S4, b.S4, c.S4, d.S4]

// The rows and the block at R8 become rows xor the block at p.
#define XOR(p, a, b, c, d) \
	VLD1 (p), [V20.S4, V21.S4, V22.S4, V23.S4]; \
	VEOR V20.B16, a.B16, a.B16; VEOR V21.B16, b.B16, b.B16; \
	VEOR V22.B16, c.B16, c.B16; VEOR V23.B16, d.B16, d.B16; \
	VST1 [a.S4, b.S4, c.S4, d.S4], (R8)

#define ENTER(a, b, c, d, lane) XOR(R8, a, b, c, d)

#define LEAVE(a, b, c, d, lane) \
	LOAD(V20, V21, V22, V23, lane); \
	VADD V20.S4, a.S4, a.S4; VADD V21.S4, b.S4, b.S4; \
	VADD V22.S4, c.S4, c.S4; VADD V23.S4, d.S4, d.S4; \
	VST1 [a.S4, b.S4, c.S4, d.S4], (R8)

// The rows and the block at an offset become chacha8(rows xor block).
#define BLOCK(off) LANES(ENTER, off); DOUBLE; DOUBLE; DOUBLE; DOUBLE; LANES(LEAVE, off)

// APPEND copies a state to its lane. The rows hold its second block.
#define APPEND(a, b, c, d, lane) \
	LOAD(V20, V21, V22, V23, lane); \
	VST1.P [V20.S4, V21.S4, V22.S4, V23.S4], 64(lane); \
	VST1.P [a.S4, b.S4, c.S4, d.S4], 64(lane)

// LOOKUP xors a state with the entry of its lane that its second block selects.
#define LOOKUP(a, b, c, d, lane) \
	VMOV a.S[0], R9; AND R3, R9; ADD R9<<7, lane, R9; \
	LOAD(V24, V25, V26, V27, lane); XOR(R9, V24, V25, V26, V27); \
	ADD $64, R8; ADD $64, R9; XOR(R9, a, b, c, d)

#define BEGIN \
	MOVD x+0(FP), R0; MOVD v+8(FP), R4; MOVD stride+16(FP), R1; MOVD count+24(FP), R2; \
	ADD R1, R4, R5; ADD R1, R5, R6; ADD R1, R6, R7; \
	MOVD $rotate8<>(SB), R8; VLD1 (R8), [V31.B16]; \
	LANES(LOAD, 64)

// func fill4neon(x *mixState, v *uint32, stride, count uint64)
TEXT ·fill4neon(SB), NOSPLIT, $0-32
	BEGIN
fill:
	LANES(APPEND, 0)
	BLOCK(0)
	BLOCK(64)
	SUB  $1, R2
	CBNZ R2, fill
	RET

// func mix4neon(x *mixState, v *uint32, stride, count, mask uint64)
TEXT ·mix4neon(SB), NOSPLIT, $0-40
	BEGIN
	MOVD mask+32(FP), R3
mix:
	LANES(LOOKUP, 0)
	BLOCK(0)
	BLOCK(64)
	SUB  $1, R2
	CBNZ R2, mix
	RET
