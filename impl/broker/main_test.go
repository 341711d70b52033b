package broker

import (
	"testing"

	"github.com/viewstamp/viewstamp/internal/util/passwordcost"
)

func TestMain(m *testing.M) {
	passwordcost.LowerForTests()
	m.Run()
}
