package credentials

import (
	"encoding/base64"
	"fmt"
	"io"

	"github.com/zeebo/blake3"
)

const (
	tokenPrefix = "vst_"
	tokenRandom = 32
)

// DigestBytes is the size of a [Digest].
const DigestBytes = 32

// Digest is the hash of a token, which the cluster stores in the token's place. It cannot be used
// to log in.
type Digest [DigestBytes]byte

// NewToken returns a new token, with a secret from random. The token is shown once to its owner.
// The cluster stores only its [DigestOf].
//
// Errors: a failed read from random.
func NewToken(random io.Reader) (string, error) {
	secret := make([]byte, tokenRandom)
	if _, err := io.ReadFull(random, secret); err != nil {
		return "", fmt.Errorf("make token: %w", err)
	}
	return tokenPrefix + base64.RawURLEncoding.EncodeToString(secret), nil
}

// DigestOf returns the digest of a token, or of any other text that claims to be one.
func DigestOf(token string) Digest { return blake3.Sum256([]byte(token)) }
