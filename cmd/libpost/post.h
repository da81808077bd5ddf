/* Smeshery's libpost: labels, proofs and verification of Spacemesh's Proof of Space-Time for programs
 * in C, and in languages that call it. The binary interface is the same as in Spacemesh's libpost 0.7.
 *
 * All functions may be called by several threads at the same time, with one exception: an Initializer
 * serves one caller at a time, others wait. Arguments are only read during the call. NULL, freed objects
 * and other invalid arguments give an error.
 */
#ifndef POST_H
#define POST_H

#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/* The provider that computes labels on the machine's cores. */
#define CPU_PROVIDER_ID 4294967295u

/* ---- log ---- */

enum Level {
  Level_Error = 1,
  Level_Warn = 2,
  Level_Info = 3,
  Level_Debug = 4,
  Level_Trace = 5,
};
typedef uintptr_t Level;

/* UTF-8 text that does not end with a zero byte. */
typedef struct StringView {
  const char *ptr;
  size_t len;
} StringView;

typedef struct ExternCRecord {
  Level level;
  StringView message;
  StringView module_path;
  StringView file;
  int64_t line; /* -1 if it is not known */
} ExternCRecord;

/* Receives log records, on any thread. The record is valid during the call. */
typedef void (*LogCallback)(const ExternCRecord *record);

/* ---- labels ---- */

typedef enum DeviceClass {
  DeviceClass_CPU = 1,
  DeviceClass_GPU = 2,
} DeviceClass;

typedef struct Provider {
  char name[64]; /* ends with a zero byte */
  uint32_t id;
  DeviceClass class_;
} Provider;

typedef enum InitializeResult {
  InitializeResult_Ok = 0,
  InitializeResult_OkNonceNotFound = 1,
  InitializeResult_InvalidLabelsRange = 2,
  InitializeResult_Error = 3,
  InitializeResult_InvalidArgument = 4,
  InitializeResult_FailedToGetProviders = 5,
} InitializeResult;

typedef struct Initializer Initializer;

typedef struct ScryptParams {
  uintptr_t n;
  uintptr_t r;
  uintptr_t p;
} ScryptParams;

typedef enum VerifyPosResult_Tag {
  VerifyPosResult_Ok = 0,
  VerifyPosResult_Invalid = 1,
  VerifyPosResult_InvalidArgument = 2,
  VerifyPosResult_Failed = 3,
} VerifyPosResult_Tag;

typedef struct VerifyPosResult_Invalid_Body {
  uintptr_t file;  /* number of the label file */
  uint64_t offset; /* of the wrong label, in bytes */
} VerifyPosResult_Invalid_Body;

typedef struct VerifyPosResult {
  VerifyPosResult_Tag tag;
  union {
    VerifyPosResult_Invalid_Body invalid;
  };
} VerifyPosResult;

/* ---- proofs ---- */

/* Flags of RandomX. They may be combined. */
typedef uint32_t RandomXFlag;
#define RandomXFlag_FLAG_DEFAULT ((RandomXFlag)0)
#define RandomXFlag_FLAG_LARGE_PAGES ((RandomXFlag)1)
#define RandomXFlag_FLAG_HARD_AES ((RandomXFlag)2)
#define RandomXFlag_FLAG_FULL_MEM ((RandomXFlag)4) /* fast, with 2080 MiB instead of 256 MiB */
#define RandomXFlag_FLAG_JIT ((RandomXFlag)8)
#define RandomXFlag_FLAG_SECURE ((RandomXFlag)16)
#define RandomXFlag_FLAG_ARGON2_SSSE3 ((RandomXFlag)32)
#define RandomXFlag_FLAG_ARGON2_AVX2 ((RandomXFlag)64)
#define RandomXFlag_FLAG_ARGON2 ((RandomXFlag)96)

typedef struct ArrayU8 {
  uint8_t *ptr;
  size_t len;
  size_t cap;
} ArrayU8;

typedef struct Proof {
  uint32_t nonce;
  ArrayU8 indices;
  uint64_t pow;
} Proof;

typedef struct ProofMetadata {
  uint8_t node_id[32];
  uint8_t commitment_atx_id[32];
  uint8_t challenge[32];
  uint32_t num_units;
} ProofMetadata;

typedef struct ProofConfig {
  uint32_t k1;
  uint32_t k2;
  uint8_t pow_difficulty[32]; /* of one unit, big endian */
} ProofConfig;

typedef struct InitConfig {
  uint32_t min_num_units;
  uint32_t max_num_units;
  uint64_t labels_per_unit;
  ScryptParams scrypt;
} InitConfig;

typedef enum NewVerifierResult {
  NewVerifierResult_Ok = 0,
  NewVerifierResult_InvalidArgument = 1,
  NewVerifierResult_Failed = 2,
} NewVerifierResult;

typedef struct Verifier Verifier;

typedef enum VerifyResult_Tag {
  VerifyResult_Ok = 0,
  VerifyResult_Invalid = 1,
  VerifyResult_InvalidIndex = 2,
  VerifyResult_InvalidArgument = 3,
} VerifyResult_Tag;

typedef struct VerifyResult_InvalidIndex_Body {
  uintptr_t index_id; /* position in the proof's list of indices */
} VerifyResult_InvalidIndex_Body;

typedef struct VerifyResult {
  VerifyResult_Tag tag;
  union {
    VerifyResult_InvalidIndex_Body invalid_index;
  };
} VerifyResult;

/* ---- functions ---- */

/* The library is compiled with its own declarations, which cannot say const. */
#ifndef POST_TYPES_ONLY

/* Returns the version of the interface, such as "0.7.13". */
const char *version(void);

/* Passes log records up to a level to callback. Returns 0, or 1 if there is a callback already, which stays. */
int32_t set_logging_callback(Level level, LogCallback callback);

/* Returns the number of GPUs, plus one for the CPU. */
uintptr_t get_providers_count(void);

/* Writes up to out_len providers, the CPU last. */
enum InitializeResult get_providers(Provider *out, uintptr_t out_len);

/* Returns what computes labels of scrypt cost n, a power of two, for a commitment of 32 bytes. With a
 * vrf_difficulty of 32 bytes, initialize searches a VRF nonce. Returns NULL if the provider does not
 * exist or does not work. */
Initializer *new_initializer(uint32_t provider_id, uintptr_t n, const uint8_t *commitment, const uint8_t *vrf_difficulty);

/* Writes the labels from start to end, inclusive, 16 bytes each. If out_nonce is not NULL, it is set to the
 * index of the smallest label below the VRF difficulty; without one, the result is OkNonceNotFound. After
 * Error the call may be repeated. */
enum InitializeResult initialize(Initializer *initializer, uint64_t start, uint64_t end, uint8_t *out, uint64_t *out_nonce);

void free_initializer(Initializer *initializer);

/* Recomputes fraction percent of the labels of each file of a data directory, from from_file to to_file,
 * inclusive. NULL is the first and the last file. */
VerifyPosResult verify_pos(const char *datadir, const uint32_t *from_file, const uint32_t *to_file, double fraction, ScryptParams scrypt);

/* Returns the flags that are best for this processor, without FULL_MEM and LARGE_PAGES. */
RandomXFlag recommended_pow_flags(void);

/* Creates a verifier in *out. */
NewVerifierResult new_verifier(RandomXFlag flags, Verifier **out);

void free_verifier(Verifier *verifier);

/* Verifies a proof with all its indices. */
VerifyResult verify_proof(const Verifier *verifier, Proof proof, const ProofMetadata *metadata, ProofConfig cfg, InitConfig init_cfg);

/* Verifies a proof with one of its indices. */
VerifyResult verify_proof_index(const Verifier *verifier, Proof proof, const ProofMetadata *metadata, ProofConfig cfg, InitConfig init_cfg, uintptr_t index);

/* Verifies a proof with k3 of its indices, which the seed selects. */
VerifyResult verify_proof_subset(const Verifier *verifier, Proof proof, const ProofMetadata *metadata, ProofConfig cfg, InitConfig init_cfg, uintptr_t k3, const uint8_t *seed, uintptr_t seed_len);

/* Proves a data directory for a challenge of 32 bytes, which may take hours. Each pass over the data tries as
 * many nonces, a multiple of 16. 0 threads are all cores. Returns NULL on an error, which is logged. */
Proof *generate_proof(const char *datadir, const unsigned char *challenge, ProofConfig cfg, uintptr_t nonces, uintptr_t threads, RandomXFlag pow_flags);

/* Frees a result of generate_proof. */
void free_proof(Proof *proof);

#endif /* POST_TYPES_ONLY */

#ifdef __cplusplus
}
#endif

#endif /* POST_H */
