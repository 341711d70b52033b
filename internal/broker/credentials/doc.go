// Package credentials creates and verifies password hashes and personal access
// tokens.
//
// Create hashes and tokens before the request enters the log. The log and the replicated state then
// hold no secret, and the state machine needs no randomness.
//
// The caller supplies users, randomness and time. The only state here is [Memory], a cache of
// recently verified passwords.
//
// # Invariants
//
//   - CheckHash accepts every result of HashPassword. VerifyPassword accepts that hash for its
//     password and for no other.
//   - CheckHash depends only on the text and accepts only hashes, so a password that was left
//     unhashed by mistake is refused.
//   - VerifyPassword always costs the time and memory of one hash within the bounds of [CheckHash],
//     even if the text is no hash. For an unknown user pass "", so that the response time does not
//     reveal whether the user exists.
//
// # Formats
//
// A hash is argon2id (RFC 9106) in the usual text form. It has 97 bytes, with a 16-byte salt and a
// 32-byte key in unpadded base64:
//
//	$argon2id$v=19$m=19456,t=2,p=1$SALT$KEY
//
// m is the memory in KiB, t the number of passes, and p the parallelism. New hashes use the values
// above, 19 MiB and two passes, which are OWASP's minimum. Values up to m=65536, t=10, p=4 are
// accepted, so the defaults can change without a new format.
//
// A token is the prefix "vst_" and 32 random bytes in unpadded URL-safe base64, 47 bytes in all.
// Its 256 random bits need no slow hash, so the server stores the BLAKE3-256 of its text.
package credentials
