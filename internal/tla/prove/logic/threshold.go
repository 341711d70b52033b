package logic

// The false axiom Cardinality(S) <= 9 passes every test on sets of three elements. This file reads
// from the numbers in a formula how large a set would have to be to matter. If the tests did not
// get that far, the proof is undecided. The estimate can only take a pass away, so it need not be
// exact.

// Threshold estimates the size of a set at which a formula can change its truth value. It is the
// largest literal number, or the largest number that the literals of one comparison add up to. For
// example, Cardinality(S) - 3 - 3 <= 3 and Cardinality(S) \div 3 <= 3 both give 9.
func Threshold(t *Expr) int64 {
	_, high := Extremes(t)
	walk([]*Expr{t}, map[*Expr]bool{}, func(t *Expr) {
		if len(t.args) == 2 && t.args[0].sort == intSort && t.sort == boolSort {
			left, right := offsetOf(t.args[0]), offsetOf(t.args[1])
			total := (left.sum + right.sum) * left.divisor * right.divisor
			high = max(high, int64(min(total, thresholdMax)))
		}
	})
	return high
}

// thresholdMax keeps the estimate within an int64.
const thresholdMax = 1 << 53

// offset describes the literals of an arithmetic term. Floats cannot overflow into a small number.
type offset struct {
	// sum is the magnitude of the term if all its unknowns are 0.
	sum float64
	// divisor is the product of the literals that divide a part of the term.
	divisor float64
}

// offsetOf adds up the literals of an arithmetic term.
func offsetOf(t *Expr) offset {
	switch t.op {
	case opLiteral:
		return offset{sum: float64(max(t.number, -t.number)), divisor: 1}
	case opPlus, opMinus, opTimes, opDiv:
	default:
		return offset{divisor: 1}
	}
	whole := offsetOf(t.args[0])
	for _, arg := range t.args[1:] {
		part := offsetOf(arg)
		whole.divisor *= part.divisor
		switch t.op {
		case opTimes:
			whole.sum *= part.sum
		case opDiv:
			whole.divisor *= max(part.sum, 1)
			whole.sum /= max(part.sum, 1)
		default:
			whole.sum += part.sum
		}
	}
	return whole
}
