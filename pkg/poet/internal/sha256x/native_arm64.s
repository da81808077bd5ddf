#include "textflag.h"

// V16 to V31 hold the round constants. A hash uses eight more registers: the halves abcd
// and efgh of its state, 16 message words in w0 to w3, and the scratch registers sum and
// old. R4 points to chainWords.

#define LOAD_CONSTANTS \
	MOVD   $·roundConstants(SB), R4 \
	VLD1.P 64(R4), [V16.S4, V17.S4, V18.S4, V19.S4] \
	VLD1.P 64(R4), [V20.S4, V21.S4, V22.S4, V23.S4] \
	VLD1.P 64(R4), [V24.S4, V25.S4, V26.S4, V27.S4] \
	VLD1   (R4), [V28.S4, V29.S4, V30.S4, V31.S4] \
	MOVD   $·chainWords(SB), R4

// QUAD does four rounds with the constants k and the message words w.
#define QUAD(abcd, efgh, sum, old, k, w) \
	VADD     k.S4, w.S4, sum.S4 \
	VMOV     abcd.B16, old.B16 \
	SHA256H  sum.S4, efgh, abcd \
	SHA256H2 sum.S4, old, efgh

// EXPAND does four rounds with w0, and replaces it by the words of sixteen rounds later.
#define EXPAND(abcd, efgh, sum, old, k, w0, w1, w2, w3) \
	QUAD(abcd, efgh, sum, old, k, w0) \
	SHA256SU0 w1.S4, w0.S4 \
	SHA256SU1 w3.S4, w2.S4, w0.S4

// ROUNDS does all 64 rounds.
#define ROUNDS(abcd, efgh, sum, old, w0, w1, w2, w3) \
	EXPAND(abcd, efgh, sum, old, V16, w0, w1, w2, w3) \
	EXPAND(abcd, efgh, sum, old, V17, w1, w2, w3, w0) \
	EXPAND(abcd, efgh, sum, old, V18, w2, w3, w0, w1) \
	EXPAND(abcd, efgh, sum, old, V19, w3, w0, w1, w2) \
	EXPAND(abcd, efgh, sum, old, V20, w0, w1, w2, w3) \
	EXPAND(abcd, efgh, sum, old, V21, w1, w2, w3, w0) \
	EXPAND(abcd, efgh, sum, old, V22, w2, w3, w0, w1) \
	EXPAND(abcd, efgh, sum, old, V23, w3, w0, w1, w2) \
	EXPAND(abcd, efgh, sum, old, V24, w0, w1, w2, w3) \
	EXPAND(abcd, efgh, sum, old, V25, w1, w2, w3, w0) \
	EXPAND(abcd, efgh, sum, old, V26, w2, w3, w0, w1) \
	EXPAND(abcd, efgh, sum, old, V27, w3, w0, w1, w2) \
	QUAD(abcd, efgh, sum, old, V28, w0) \
	QUAD(abcd, efgh, sum, old, V29, w1) \
	QUAD(abcd, efgh, sum, old, V30, w2) \
	QUAD(abcd, efgh, sum, old, V31, w3)

// LINK replaces the digest in w0 and w1 by its hash. The loads do not depend on the hash
// before, so they cost the chain no time. Lists of registers must be consecutive.
#define LINK(w0, w1, abcd, efgh, w2, w3, sum, old) \
	VLD1 (R4), [abcd.S4, efgh.S4, w2.S4, w3.S4] \
	ROUNDS(abcd, efgh, sum, old, w0, w1, w2, w3) \
	VLD1 (R4), [w0.S4, w1.S4] \
	VADD abcd.S4, w0.S4, w0.S4 \
	VADD efgh.S4, w1.S4, w1.S4

// SWAP changes the byte order of eight words.
#define SWAP(first, second) \
	VREV32 first.B16, first.B16 \
	VREV32 second.B16, second.B16

// func chainNative(digest *[32]byte, n int)
TEXT ·chainNative(SB), NOSPLIT, $0-16
	MOVD digest+0(FP), R0
	MOVD n+8(FP), R2
	CMP  $0, R2
	BLE  done
	LOAD_CONSTANTS
	VLD1 (R0), [V0.B16, V1.B16]
	SWAP(V0, V1)

link:
	LINK(V0, V1, V2, V3, V4, V5, V6, V7)
	SUB  $1, R2
	CBNZ R2, link

	SWAP(V0, V1)
	VST1 [V0.B16, V1.B16], (R0)

done:
	RET

// The two hashes of a pass use different registers, so the processor overlaps them.
//
// func chainPairNative(first, second *[32]byte, n int)
TEXT ·chainPairNative(SB), NOSPLIT, $0-24
	MOVD first+0(FP), R0
	MOVD second+8(FP), R1
	MOVD n+16(FP), R2
	CMP  $0, R2
	BLE  done
	LOAD_CONSTANTS
	VLD1 (R0), [V0.B16, V1.B16]
	VLD1 (R1), [V8.B16, V9.B16]
	SWAP(V0, V1)
	SWAP(V8, V9)

link:
	LINK(V0, V1, V2, V3, V4, V5, V6, V7)
	LINK(V8, V9, V10, V11, V12, V13, V14, V15)
	SUB  $1, R2
	CBNZ R2, link

	SWAP(V0, V1)
	SWAP(V8, V9)
	VST1 [V0.B16, V1.B16], (R0)
	VST1 [V8.B16, V9.B16], (R1)

done:
	RET

// func blocksNative(digest *[32]byte, blocks *byte, n int)
TEXT ·blocksNative(SB), NOSPLIT, $0-24
	MOVD digest+0(FP), R0
	MOVD blocks+8(FP), R1
	MOVD n+16(FP), R2
	LOAD_CONSTANTS
	VLD1 (R4), [V0.S4, V1.S4]

block:
	VLD1.P 64(R1), [V4.B16, V5.B16, V6.B16, V7.B16]
	SWAP(V4, V5)
	SWAP(V6, V7)
	VMOV   V0.B16, V2.B16
	VMOV   V1.B16, V3.B16
	ROUNDS(V2, V3, V8, V9, V4, V5, V6, V7)
	VADD   V2.S4, V0.S4, V0.S4
	VADD   V3.S4, V1.S4, V1.S4
	SUB    $1, R2
	CBNZ   R2, block

	SWAP(V0, V1)
	VST1 [V0.B16, V1.B16], (R0)
	RET
