#include "textflag.h"

// Four labels in two groups. A Y register holds a row of two labels; all rows lie
// in an aligned part of the frame at BX: the first group's eight rows of 32 bytes,
// then the second's. Row 4 begins the last block.

DATA rotations<>+0(SB)/8, $0x0504070601000302
DATA rotations<>+8(SB)/8, $0x0d0c0f0e09080b0a
DATA rotations<>+16(SB)/8, $0x0605040702010003
DATA rotations<>+24(SB)/8, $0x0e0d0c0f0a09080b
GLOBL rotations<>(SB), RODATA|NOPTR, $32

#define ROTATE2(left, right, b, f) \
	VPSLLD $left, b, Y8; VPSLLD $left, f, Y9; \
	VPSRLD $right, b, b; VPSRLD $right, f, f; \
	VPOR Y8, b, b; VPOR Y9, f, f

#define QUARTER2(a, b, c, d, e, f, g, h) \
	VPADDD b, a, a; VPADDD f, e, e; \
	VPXOR a, d, d; VPXOR e, h, h; \
	VPSHUFB Y14, d, d; VPSHUFB Y14, h, h; \
	VPADDD d, c, c; VPADDD h, g, g; \
	VPXOR c, b, b; VPXOR g, f, f; \
	ROTATE2(12, 20, b, f); \
	VPADDD b, a, a; VPADDD f, e, e; \
	VPXOR a, d, d; VPXOR e, h, h; \
	VPSHUFB Y15, d, d; VPSHUFB Y15, h, h; \
	VPADDD d, c, c; VPADDD h, g, g; \
	VPXOR c, b, b; VPXOR g, f, f; \
	ROTATE2(7, 25, b, f)

#define SHUFFLE(i, j, k, b, c, d) \
	VPSHUFD $i, b, b; VPSHUFD $j, c, c; VPSHUFD $k, d, d

#define DOUBLE2 \
	QUARTER2(Y0, Y1, Y2, Y3, Y4, Y5, Y6, Y7); \
	SHUFFLE(0x39, 0x4E, 0x93, Y1, Y2, Y3); SHUFFLE(0x39, 0x4E, 0x93, Y5, Y6, Y7); \
	QUARTER2(Y0, Y1, Y2, Y3, Y4, Y5, Y6, Y7); \
	SHUFFLE(0x93, 0x4E, 0x39, Y1, Y2, Y3); SHUFFLE(0x93, 0x4E, 0x39, Y5, Y6, Y7)

// row at x ^= row at y, and into r
#define ENTER(x, y, r) VMOVDQA x(BX), r; VPXOR y(BX), r, r; VMOVDQA r, x(BX)

#define LEAVE(x, r) VPADDD x(BX), r, r; VMOVDQA r, x(BX)

// The block at offset x of both groups becomes chacha8(x xor y).
#define BLOCK2(x, y) \
	ENTER(x, y, Y0); ENTER(x+32, y+32, Y1); ENTER(x+64, y+64, Y2); ENTER(x+96, y+96, Y3); \
	ENTER(x+256, y+256, Y4); ENTER(x+288, y+288, Y5); ENTER(x+320, y+320, Y6); ENTER(x+352, y+352, Y7); \
	DOUBLE2; DOUBLE2; DOUBLE2; DOUBLE2; \
	LEAVE(x, Y0); LEAVE(x+32, Y1); LEAVE(x+64, Y2); LEAVE(x+96, Y3); \
	LEAVE(x+256, Y4); LEAVE(x+288, Y5); LEAVE(x+320, Y6); LEAVE(x+352, Y7)

// One row of two labels from their memory to the frame, and back.
#define LOADROW(row, off, p0, p1) \
	VMOVDQU off(p0), X0; VINSERTI128 $1, off(p1), Y0, Y0; VMOVDQA Y0, row(BX)

#define SAVEROW(row, off, p0, p1) \
	VMOVDQA row(BX), Y0; VMOVDQU X0, off(p0); VEXTRACTI128 $1, Y0, off(p1)

#define EIGHT(OP, group, p0, p1) \
	OP(group, 0, p0, p1); OP(group+32, 16, p0, p1); OP(group+64, 32, p0, p1); OP(group+96, 48, p0, p1); \
	OP(group+128, 64, p0, p1); OP(group+160, 80, p0, p1); OP(group+192, 96, p0, p1); OP(group+224, 112, p0, p1)

#define XORROW(row, off, p0, p1) \
	VMOVDQU off(p0)(AX*1), X0; VINSERTI128 $1, off(p1)(DX*1), Y0, Y0; \
	VPXOR row(BX), Y0, Y0; VMOVDQA Y0, row(BX)

// AX and DX = byte offsets of the entries for the two labels of a group
#define OFFSETS(group) \
	MOVL group+128(BX), AX; ANDL R10, AX; SHLQ $7, AX; \
	MOVL group+144(BX), DX; ANDL R10, DX; SHLQ $7, DX

#define FRAME LEAQ frame-576(SP), BX; ADDQ $63, BX; ANDQ $~63, BX; \
	VBROADCASTI128 rotations<>+0(SB), Y14; VBROADCASTI128 rotations<>+16(SB), Y15

#define STATES \
	MOVQ x+0(FP), DI; LEAQ 128(DI), SI; LEAQ 256(DI), R8; LEAQ 384(DI), R9

#define LANES \
	MOVQ v+8(FP), DI; MOVQ stride+16(FP), AX; \
	LEAQ (DI)(AX*1), SI; LEAQ (DI)(AX*2), R8; LEAQ (SI)(AX*2), R9

// Eight labels. A Y register holds one word of all of them, so that a round has no
// shuffles and its four quarters are independent. The 32 words lie in the frame at BX.
// During the rounds Yn is word n of a block.
#define SPARE 1024(BX)
#define BY16 1056(BX)
#define BY8 1088(BX)

#define FRAME8 LEAQ frame-1184(SP), BX; ADDQ $63, BX; ANDQ $~63, BX; \
	VBROADCASTI128 rotations<>+0(SB), Y0; VMOVDQA Y0, BY16; \
	VBROADCASTI128 rotations<>+16(SB), Y0; VMOVDQA Y0, BY8

#define ROTATE(left, b, t) VPSLLD $left, b, t; VPSRLD $(32-left), b, b; VPOR t, b, b

// Half of four quarter rounds, whose third words are 8 to 11. Rotating needs a 17th register,
// so t waits in memory meanwhile. That delays its quarter: the quarters take turns.
#define HALF8(bytes, left, t, a0, a1, a2, a3, b0, b1, b2, b3, d0, d1, d2, d3) \
	VPADDD b0, a0, a0; VPADDD b1, a1, a1; VPADDD b2, a2, a2; VPADDD b3, a3, a3; \
	VPXOR a0, d0, d0; VPXOR a1, d1, d1; VPXOR a2, d2, d2; VPXOR a3, d3, d3; \
	VPSHUFB bytes, d0, d0; VPSHUFB bytes, d1, d1; VPSHUFB bytes, d2, d2; VPSHUFB bytes, d3, d3; \
	VPADDD d0, Y8, Y8; VPADDD d1, Y9, Y9; VPADDD d2, Y10, Y10; VPADDD d3, Y11, Y11; \
	VMOVDQA t, SPARE; \
	VPXOR Y8, b0, b0; VPXOR Y9, b1, b1; VPXOR Y10, b2, b2; VPXOR Y11, b3, b3; \
	ROTATE(left, b0, t); ROTATE(left, b1, t); ROTATE(left, b2, t); ROTATE(left, b3, t); \
	VMOVDQA SPARE, t

#define COLUMNS(bytes, left, t) HALF8(bytes, left, t, Y0, Y1, Y2, Y3, Y4, Y5, Y6, Y7, Y12, Y13, Y14, Y15)
#define DIAGONALS(bytes, left, t) HALF8(bytes, left, t, Y2, Y3, Y0, Y1, Y7, Y4, Y5, Y6, Y13, Y14, Y15, Y12)

// Word n of the block at x becomes its xor with the register, which has word n of the other block.
#define ENTER8(x, r) VPXOR x(BX), r, r; VMOVDQA r, x(BX)
#define FETCH8(x, r) VMOVDQA x(BX), r

#define SIXTEEN(OP, x) \
	OP(x, Y0); OP(x+32, Y1); OP(x+64, Y2); OP(x+96, Y3); OP(x+128, Y4); OP(x+160, Y5); OP(x+192, Y6); OP(x+224, Y7); \
	OP(x+256, Y8); OP(x+288, Y9); OP(x+320, Y10); OP(x+352, Y11); OP(x+384, Y12); OP(x+416, Y13); OP(x+448, Y14); OP(x+480, Y15)

// The block at offset x, and the registers, become chacha8(x xor the registers).
#define BLOCK8(x, rounds) \
	SIXTEEN(ENTER8, x); \
	MOVL $4, AX; \
rounds: \
	COLUMNS(BY16, 12, Y8); COLUMNS(BY8, 7, Y9); DIAGONALS(BY16, 12, Y10); DIAGONALS(BY8, 7, Y11); \
	DECL AX; JNZ rounds; \
	SIXTEEN(LEAVE, x)

#define BLOCKS8 SIXTEEN(FETCH8, 512); BLOCK8(0, first); BLOCK8(512, second)

// Y0 to Y3 are two matrices of 4 × 4 words.
#define TRANSPOSE \
	VPUNPCKLDQ Y1, Y0, Y4; VPUNPCKHDQ Y1, Y0, Y5; VPUNPCKLDQ Y3, Y2, Y6; VPUNPCKHDQ Y3, Y2, Y7; \
	VPUNPCKLQDQ Y6, Y4, Y0; VPUNPCKHQDQ Y6, Y4, Y1; VPUNPCKLQDQ Y7, Y5, Y2; VPUNPCKHQDQ Y7, Y5, Y3

#define FOUR(OP, off) OP(8*off, Y0); OP(8*off+32, Y1); OP(8*off+64, Y2); OP(8*off+96, Y3)
#define STORE8(x, r) VMOVDQA r, x(BX)

// Four words of each label, from an offset in its memory to the frame, and back.
#define GATHER(off) \
	VMOVDQU off(DI), X0; VINSERTI128 $1, off(R10), Y0, Y0; VMOVDQU off(SI), X1; VINSERTI128 $1, off(R11), Y1, Y1; \
	VMOVDQU off(R8), X2; VINSERTI128 $1, off(R12), Y2, Y2; VMOVDQU off(R9), X3; VINSERTI128 $1, off(R13), Y3, Y3; \
	TRANSPOSE

#define LOADWORDS(off) GATHER(off); FOUR(STORE8, off)
#define XORWORDS(off) GATHER(off); FOUR(ENTER8, off)

#define SAVEWORDS(off) \
	FOUR(FETCH8, off); TRANSPOSE; \
	VMOVDQU X0, off(DI); VEXTRACTI128 $1, Y0, off(R10); VMOVDQU X1, off(SI); VEXTRACTI128 $1, Y1, off(R11); \
	VMOVDQU X2, off(R8); VEXTRACTI128 $1, Y2, off(R12); VMOVDQU X3, off(R9); VEXTRACTI128 $1, Y3, off(R13)

#define WORDS(OP) OP(0); OP(16); OP(32); OP(48); OP(64); OP(80); OP(96); OP(112)
#define LABELS(OP) OP(0, DI); OP(1, SI); OP(2, R8); OP(3, R9); OP(4, R10); OP(5, R11); OP(6, R12); OP(7, R13)

// p points to the memory of label l: its state, its lane, its next entry, or the entry that its state selects.
#define STATE(l, p) MOVQ x+0(FP), p; ADDQ $(128*l), p
#define LANE(l, p) MOVQ DX, p; ADDQ stride+16(FP), DX
#define NEXT(l, p) ADDQ $128, p; PREFETCHT0 256(p); PREFETCHT0 320(p)
#define ENTRY(l, p) \
	MOVL (512+4*l)(BX), p; ANDL AX, p; SHLQ $7, p; ADDQ DX, p; ADDQ stride+16(FP), DX; \
	PREFETCHT0 (p); PREFETCHT0 64(p)

// func fill4avx2(x *mixState, v *uint32, stride, count uint64)
TEXT ·fill4avx2(SB), 0, $576-32
	FRAME
	STATES
	EIGHT(LOADROW, 0, DI, SI)
	EIGHT(LOADROW, 256, R8, R9)
	LANES
	MOVQ count+24(FP), CX
fill:
	EIGHT(SAVEROW, 0, DI, SI)
	EIGHT(SAVEROW, 256, R8, R9)
	ADDQ $128, DI
	ADDQ $128, SI
	ADDQ $128, R8
	ADDQ $128, R9
	BLOCK2(0, 128)
	BLOCK2(128, 0)
	DECQ CX
	JNZ  fill
	STATES
	EIGHT(SAVEROW, 0, DI, SI)
	EIGHT(SAVEROW, 256, R8, R9)
	VZEROUPPER
	RET

// func mix4avx2(x *mixState, v *uint32, stride, count, mask uint64)
TEXT ·mix4avx2(SB), 0, $576-40
	FRAME
	STATES
	EIGHT(LOADROW, 0, DI, SI)
	EIGHT(LOADROW, 256, R8, R9)
	LANES
	MOVQ count+24(FP), CX
	MOVQ mask+32(FP), R10
mix:
	OFFSETS(0)
	EIGHT(XORROW, 0, DI, SI)
	OFFSETS(256)
	EIGHT(XORROW, 256, R8, R9)
	BLOCK2(0, 128)
	BLOCK2(128, 0)
	DECQ CX
	JNZ  mix
	STATES
	EIGHT(SAVEROW, 0, DI, SI)
	EIGHT(SAVEROW, 256, R8, R9)
	VZEROUPPER
	RET

// func fill8avx2(x *mixState, v *uint32, stride, count uint64)
TEXT ·fill8avx2(SB), 0, $1184-32
	FRAME8
	LABELS(STATE)
	WORDS(LOADWORDS)
	MOVQ v+8(FP), DX
	LABELS(LANE)
	MOVQ count+24(FP), CX
fill:
	WORDS(SAVEWORDS)
	LABELS(NEXT)
	BLOCKS8
	DECQ CX
	JNZ  fill
	LABELS(STATE)
	WORDS(SAVEWORDS)
	VZEROUPPER
	RET

// func mix8avx2(x *mixState, v *uint32, stride, count, mask uint64)
TEXT ·mix8avx2(SB), 0, $1184-40
	FRAME8
	LABELS(STATE)
	WORDS(LOADWORDS)
	MOVQ count+24(FP), CX
mix:
	MOVQ v+8(FP), DX
	MOVQ mask+32(FP), AX
	LABELS(ENTRY)
	WORDS(XORWORDS)
	BLOCKS8
	DECQ CX
	JNZ  mix
	LABELS(STATE)
	WORDS(SAVEWORDS)
	VZEROUPPER
	RET
