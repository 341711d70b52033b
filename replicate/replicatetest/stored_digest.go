package replicatetest

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strings"
)

// A machine may store a hash chain of its commands as its digest. Two copies that have lost all
// their rows then still write different snapshots:
//
//	{"Index":9,"Sum":7046029254386353131,"Rows":{}}
//	{"Index":9,"Sum":1609587929392839161,"Rows":{}}
//
// This file recognizes such a pair, without knowing the format of a snapshot.

// digestBytesMax is the size of SHA-512 in hexadecimal. A longer digest is no hash.
const digestBytesMax = 128

// sameButForDigest reports whether two snapshots are equal, except at one place where each has its
// own digest.
func sameButForDigest(a, b observation) bool {
	if !distinct(a.image, b.image) {
		return same(a.image, b.image)
	}
	differsAt, others := commonPrefix(a.image, b.image), encodings(b.digest)
	for _, own := range encodings(a.digest) {
		for at := max(0, differsAt-len(own)); at <= differsAt; at++ {
			rest, hasDigest := bytes.CutPrefix(a.image[at:], []byte(own))
			if !hasDigest {
				continue
			}
			other, sameRest := bytes.CutSuffix(b.image[at:], rest)
			if sameRest && slices.Contains(others, string(other)) {
				return true
			}
		}
	}
	return false
}

// encodings returns the usual forms in which a snapshot holds a digest.
func encodings(digest []byte) (forms []string) {
	if len(digest) == 0 || len(digest) > digestBytesMax {
		return nil
	}
	values := [][]byte{digest}
	if decoded, err := hex.DecodeString(string(digest)); err == nil {
		values = append(values, decoded)
	}
	for _, base := range []int{10, 16} {
		if number, is := new(big.Int).SetString(string(digest), base); is && number.IsUint64() {
			values = append(values, number.FillBytes(make([]byte, 8)))
		}
	}
	for _, value := range values {
		reversed := slices.Clone(value)
		slices.Reverse(reversed)
		for _, ordered := range [][]byte{value, reversed} {
			jsonArray := strings.ReplaceAll(fmt.Sprintf("%d", ordered), " ", ",")
			forms = append(forms, string(ordered), hex.EncodeToString(ordered), jsonArray,
				base64.StdEncoding.EncodeToString(ordered), new(big.Int).SetBytes(ordered).String())
		}
	}
	return forms
}

// printedHash matches a number of about 32 bits or more, in decimal or hexadecimal.
var printedHash = regexp.MustCompile(`^-?[[:xdigit:]]{8,}$`)

// differLikeHashes reports whether two digests are numbers that differ in at least half of their
// bytes, and in at least the four of a CRC.
func differLikeHashes(a, b []byte) bool {
	printed := printedHash.Match(a) && printedHash.Match(b)
	binary := len(a) == len(b) && bytes.ContainsFunc(bytes.TrimSpace(a), unprintable)
	differing := 0
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			differing++
		}
	}
	return (printed || binary) && differing >= max(4, len(a)/2)
}
