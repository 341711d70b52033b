package clientcmd_test

import (
	"testing"

	"github.com/viewstamp/viewstamp/internal/broker/credentials"
)

func TestMain(m *testing.M) {
	credentials.LowerForTests()
	m.Run()
}
