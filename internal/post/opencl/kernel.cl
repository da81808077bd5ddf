// Labels of PoST (spec 02 §2.2): scrypt with r = p = 1, of ChaCha with 8 rounds and the
// original Keccak-512. A work item computes the first 16 bytes of one label.
//
// GAP trades memory for time: only every GAP-th of the n states of a label is stored. The
// others are computed again when they are needed.
//
// One of TEAMS, PLAIN and LOCKSTEP selects the loop that reads the states. See Loop in variant.go.
//
// Nothing here may be named like a built-in function, such as mix, round or step: some compilers refuse that.

#define INNER 0x3636363636363636UL
#define OUTER 0x5c5c5c5c5c5c5c5cUL

constant ulong ROUNDS[24] = {
	0x0000000000000001UL, 0x0000000000008082UL, 0x800000000000808AUL, 0x8000000080008000UL,
	0x000000000000808BUL, 0x0000000080000001UL, 0x8000000080008081UL, 0x8000000000008009UL,
	0x000000000000008AUL, 0x0000000000000088UL, 0x0000000080008009UL, 0x000000008000000AUL,
	0x000000008000808BUL, 0x800000000000008BUL, 0x8000000000008089UL, 0x8000000000008003UL,
	0x8000000000008002UL, 0x8000000000000080UL, 0x000000000000800AUL, 0x800000008000000AUL,
	0x8000000080008081UL, 0x8000000000008080UL, 0x0000000080000001UL, 0x8000000080008008UL,
};

// The path of a word through the state, and the bits by which it is rotated at each place.
constant uchar PATH[24] = {10, 7, 11, 17, 18, 3, 5, 16, 8, 21, 24, 4, 15, 23, 19, 13, 12, 2, 20, 14, 22, 9, 6, 1};
constant uchar TURN[24] = {1, 3, 6, 10, 15, 21, 28, 36, 45, 55, 2, 14, 27, 41, 56, 8, 25, 43, 62, 18, 39, 61, 20, 44};

void keccak(ulong *s)
{
	for (int turn = 0; turn < 24; turn++) {
		ulong row[5];
#pragma unroll
		for (int x = 0; x < 5; x++)
			row[x] = s[x] ^ s[x + 5] ^ s[x + 10] ^ s[x + 15] ^ s[x + 20];
#pragma unroll
		for (int x = 0; x < 5; x++) {
			const ulong parity = row[(x + 4) % 5] ^ rotate(row[(x + 1) % 5], 1UL);
#pragma unroll
			for (int y = 0; y < 25; y += 5)
				s[y + x] ^= parity;
		}
		ulong moved = s[1];
#pragma unroll
		for (int i = 0; i < 24; i++) {
			const ulong next = s[PATH[i]];
			s[PATH[i]] = rotate(moved, (ulong)TURN[i]);
			moved = next;
		}
#pragma unroll
		for (int y = 0; y < 25; y += 5) {
#pragma unroll
			for (int x = 0; x < 5; x++)
				row[x] = s[y + x];
#pragma unroll
			for (int x = 0; x < 5; x++)
				s[y + x] = row[x] ^ (~row[(x + 1) % 5] & row[(x + 2) % 5]);
		}
		s[0] ^= ROUNDS[turn];
	}
}

// begin starts HMAC with the password as key: commitment, index and zeros, one block.
void begin(ulong *s, ulong4 commitment, ulong index, ulong pad)
{
	s[0] = commitment.x ^ pad;
	s[1] = commitment.y ^ pad;
	s[2] = commitment.z ^ pad;
	s[3] = commitment.w ^ pad;
	s[4] = index ^ pad;
	for (int i = 5; i < 9; i++)
		s[i] = pad;
	for (int i = 9; i < 25; i++)
		s[i] = 0;
	keccak(s);
}

// finish ends a block of PBKDF2. Its number follows the salt, in big endian, at a word of
// the state.
void finish(ulong *s, ulong4 commitment, ulong index, int at, ulong number)
{
	s[at] ^= number << 24 | 1UL << 32; // and the first byte of the padding
	s[8] ^= 1UL << 63;
	keccak(s);
	ulong digest[8];
	for (int i = 0; i < 8; i++)
		digest[i] = s[i];
	begin(s, commitment, index, OUTER);
	for (int i = 0; i < 8; i++)
		s[i] ^= digest[i];
	s[8] ^= 1UL << 63 | 1;
	keccak(s);
}

// derive computes a block of PBKDF2 without salt: half of a state.
void derive(uint4 *x, ulong4 commitment, ulong index, ulong number)
{
	ulong s[25];
	begin(s, commitment, index, INNER);
	finish(s, commitment, index, 0, number);
#pragma unroll
	for (int i = 0; i < 4; i++)
		x[i] = as_uint4((ulong2)(s[2 * i], s[2 * i + 1]));
}

// conclude computes a label from the last state.
uint4 conclude(const uint4 *x, ulong4 commitment, ulong index)
{
	ulong s[25], salt[16];
#pragma unroll
	for (int i = 0; i < 8; i++) {
		const ulong2 words = as_ulong2(x[i]);
		salt[2 * i] = words.x;
		salt[2 * i + 1] = words.y;
	}
	begin(s, commitment, index, INNER);
	for (int i = 0; i < 9; i++)
		s[i] ^= salt[i];
	keccak(s);
	for (int i = 9; i < 16; i++)
		s[i - 9] ^= salt[i];
	finish(s, commitment, index, 7, 1);
	return as_uint4((ulong2)(s[0], s[1]));
}

#define QUARTERS(a, b, c, d)         \
	a += b;                          \
	d = rotate(d ^ a, (uint4)(16));  \
	c += d;                          \
	b = rotate(b ^ c, (uint4)(12));  \
	a += b;                          \
	d = rotate(d ^ a, (uint4)(8));   \
	c += d;                          \
	b = rotate(b ^ c, (uint4)(7));

// chacha adds 8 rounds of ChaCha to a block of four rows.
void chacha(uint4 *x)
{
	uint4 a = x[0], b = x[1], c = x[2], d = x[3];
#pragma unroll
	for (int i = 0; i < 4; i++) {
		QUARTERS(a, b, c, d)
		b = b.yzwx;
		c = c.zwxy;
		d = d.wxyz;
		QUARTERS(a, b, c, d)
		b = b.wxyz;
		c = c.zwxy;
		d = d.yzwx;
	}
	x[0] += a;
	x[1] += b;
	x[2] += c;
	x[3] += d;
}

void block_mix(uint4 *x)
{
#pragma unroll
	for (int i = 0; i < 4; i++)
		x[i] ^= x[i + 4];
	chacha(x);
#pragma unroll
	for (int i = 4; i < 8; i++)
		x[i] ^= x[i - 4];
	chacha(x + 4);
}

// advance mixes into x the state that lies some steps after the stored state y.
void advance(uint4 *x, uint4 *y, uint steps)
{
	for (; steps > 0; steps--)
		block_mix(y);
#pragma unroll
	for (int i = 0; i < 8; i++)
		x[i] ^= y[i];
	block_mix(x);
}

#ifdef TEAMS

// ROW is the distance between the states of two work items in local memory, in units of 16
// bytes. It is one more than a state, so that neighbours use different banks.
#define ROW 9

// romix turns the first state of a label into the last. Each item of a team moves the same
// 16 bytes of the states of all eight, so that the team accesses 128 contiguous bytes at once.
// An item reads only what it has written to global memory, which therefore needs no fence.
void romix(uint4 *x, uint n, global uint4 *states, ulong place, ulong stride, local uint4 *rows, local uint *slots)
{
	const uint item = get_local_id(0), lane = item % 8, team = item - lane;
	global uint4 *column = states - lane * place + lane;
	for (uint k = 0; k < n; k += GAP) {
#pragma unroll
		for (int i = 0; i < 8; i++)
			rows[item * ROW + i] = x[i];
		barrier(CLK_LOCAL_MEM_FENCE);
#pragma unroll
		for (int member = 0; member < 8; member++)
			column[member * place + k / GAP * stride] = rows[(team + member) * ROW + lane];
		barrier(CLK_LOCAL_MEM_FENCE);
		for (uint left = min((uint)GAP, n - k); left > 0; left--)
			block_mix(x);
	}

	// All items of a group must reach the same barriers. So they wait for the one that computes
	// the most states again.
	for (uint k = 0; k < n; k++) {
		const uint j = x[4].x & (n - 1);
		slots[item] = j / GAP;
		barrier(CLK_LOCAL_MEM_FENCE);
#pragma unroll
		for (int member = 0; member < 8; member++)
			rows[(team + member) * ROW + lane] = column[member * place + slots[team + member] * stride];
		barrier(CLK_LOCAL_MEM_FENCE);
		uint4 y[8];
#pragma unroll
		for (int i = 0; i < 8; i++)
			y[i] = rows[item * ROW + i];
		advance(x, y, j % GAP);
	}
}

#else

// store_states computes the n states of a label from the first, and stores every GAP-th.
void store_states(uint4 *x, uint n, global uint4 *states, ulong stride)
{
	for (uint k = 0; k < n; k++) {
		if (k % GAP == 0) {
#pragma unroll
			for (int i = 0; i < 8; i++)
				states[k / GAP * stride + i] = x[i];
		}
		block_mix(x);
	}
}

#endif

#ifdef PLAIN

// romix turns the first state of a label into the last. Work items that run in lockstep all
// read in the same step, and then wait for the one that computes the most states again.
void romix(uint4 *x, uint n, global uint4 *states, ulong stride)
{
	store_states(x, n, states, stride);
	for (uint k = 0; k < n; k++) {
		const uint j = x[4].x & (n - 1);
		uint4 y[8];
#pragma unroll
		for (int i = 0; i < 8; i++)
			y[i] = states[j / GAP * stride + i];
		advance(x, y, j % GAP);
	}
}

#endif

#ifdef LOCKSTEP

// romix turns the first state of a label into the last.
void romix(uint4 *x, uint n, global uint4 *states, ulong stride)
{
	store_states(x, n, states, stride);

	// Every pass of this loop mixes once, either to compute a state again or to go on with
	// the label. So work items that run in lockstep do not wait for each other at every state.
	uint4 y[8];
	uint again = 0, left = n + 1;
#pragma unroll
	for (int i = 0; i < 8; i++)
		y[i] = x[i];
	for (;;) {
		if (again == 0) {
#pragma unroll
			for (int i = 0; i < 8; i++)
				x[i] = y[i];
			if (--left == 0)
				break;
			const uint j = x[4].x & (n - 1);
			again = j % GAP + 1;
#pragma unroll
			for (int i = 0; i < 8; i++)
				y[i] = states[j / GAP * stride + i];
		}
		if (--again == 0) {
#pragma unroll
			for (int i = 0; i < 8; i++)
				y[i] ^= x[i];
		}
		block_mix(y);
	}
}

#endif

// labels writes the labels from start on. Each of the four buffers has the stored states of
// share work items, which are whole groups. It consists of blocks for span work items each. In
// a block, the k-th states of all its work items lie side by side.
kernel void labels(
	uint n, ulong start, ulong4 commitment, uint share, uint span, global uint4 *out,
	global uint4 *states0, global uint4 *states1, global uint4 *states2, global uint4 *states3
#ifdef TEAMS
	, local uint4 *rows, local uint *slots
#endif
	)
{
	const size_t item = get_global_id(0);
	const ulong index = start + item;
	global uint4 *states = item < share ? states0 : item < 2 * (size_t)share ? states1 : item < 3 * (size_t)share ? states2 : states3;

	// Distances are in units of 16 bytes, of which a state has 8.
	const ulong scratch = (ulong)((n + GAP - 1) / GAP) * 8;
	const ulong stride = (ulong)span * 8; // between two states of a work item
	const uint block = item % share / span, member = item % share % span;
	states += block * (span * scratch) + member * 8;

	uint4 x[8];
	derive(x, commitment, index, 1);
	derive(x + 4, commitment, index, 2);
#ifdef TEAMS
	const ulong place = span == 1 ? scratch : 8; // between the states of two neighbours
	romix(x, n, states, place, stride, rows, slots);
#else
	romix(x, n, states, stride);
#endif
	out[item] = conclude(x, commitment, index);
}
