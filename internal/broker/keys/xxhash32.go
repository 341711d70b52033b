package keys

import (
	"encoding/binary"
	"math/bits"
)

// xxHash32 returns the 32-bit xxHash of a key with seed 0, as Apache Iggy's SDKs compute it.
func xxHash32(key []byte) uint32 {
	var p1, p2, p3, p4, p5 uint32 = 2654435761, 2246822519, 3266489917, 668265263, 374761393
	word, rotate := binary.LittleEndian.Uint32, bits.RotateLeft32
	h, size := p5, uint32(len(key))
	if len(key) >= 16 {
		lanes := [4]uint32{p1 + p2, p2, 0, -p1}
		for ; len(key) >= 16; key = key[16:] {
			for i := range lanes {
				lanes[i] = rotate(lanes[i]+word(key[4*i:])*p2, 13) * p1
			}
		}
		h = rotate(lanes[0], 1) + rotate(lanes[1], 7) + rotate(lanes[2], 12) + rotate(lanes[3], 18)
	}
	for h += size; len(key) >= 4; key = key[4:] {
		h = rotate(h+word(key)*p3, 17) * p4
	}
	for _, b := range key {
		h = rotate(h+uint32(b)*p5, 11) * p1
	}
	h = (h ^ h>>15) * p2
	h = (h ^ h>>13) * p3
	return h ^ h>>16
}
