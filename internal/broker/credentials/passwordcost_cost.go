package credentials

// DefaultKiB is the memory that Argon2id fills for one password.
const DefaultKiB = 19456

var memoryKiB uint32 = DefaultKiB

// MemoryKiB returns the memory that Argon2id fills for a new hash.
func MemoryKiB() uint32 { return memoryKiB }

// LowerForTests makes new hashes cheap, and thus easy to guess. Only TestMain may call it.
func LowerForTests() { memoryKiB = 64 }
