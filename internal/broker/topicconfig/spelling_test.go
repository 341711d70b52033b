package topicconfig_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/broker/topicconfig"
)

func TestIggysSpellings(t *testing.T) {
	t.Parallel()
	for key, values := range map[string]map[string]uint64{
		protocol.OptionExpiry: {
			"7 days": 7 * 86400e6, "1h 30m": 5400e6, "1M": 2_630_016e6, "1.5s": 1.5e6,
			"never_expire": topicconfig.Unlimited, "None": topicconfig.Unlimited, "server_default": 0,
		},
		protocol.OptionMaxTopicSize: {
			"10 GiB": 10 << 30, "2GB": 2e9, "3 K": 3000, "4Mi": 4 << 20,
			"unlimited": topicconfig.Unlimited, "none": 0,
		},
	} {
		for text, want := range values {
			assert.Equal(
				t,
				protocol.NumberOption(key, want),
				topicconfig.Respell(protocol.TextOption(key, text)),
				text,
			)
		}
		for _, text := range []string{"soon", "7 cows", "-1s", "137 years", " ", "1h 5"} {
			assert.Equal(
				t,
				protocol.TextOption(key, text),
				topicconfig.Respell(protocol.TextOption(key, text)),
			)
		}
	}
}
