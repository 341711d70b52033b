package stepper

import "bytes"

// A replay asks the same questions many times, because behaviours share their first steps. A
// question costs two switches between processes, which is far more than to look its answer up.

// memoBytesMax bounds the questions and answers that are kept. When it is reached, all are dropped.
const memoBytesMax = 128 << 20

// memo has the evaluator's answers by their requests. A nil memo keeps nothing.
type memo struct {
	answers map[string][]byte
	bytes   int
}

// Remember lets a repeated query about a step, a state or messages cost no evaluation. The caller
// must not use symmetry or ignored guards afterwards.
func (s *Stepper) Remember() { s.memo = &memo{answers: map[string][]byte{}} }

// askOnce is [Stepper.ask] for a request whose answer never changes.
func (s *Stepper) askOnce(request []byte, answer any) error {
	m := s.memo
	if m == nil {
		return s.ask(request, answer)
	}
	line, isKnown := m.answers[string(request)]
	if isKnown {
		return decodeAnswer(line, answer)
	}
	line, err := s.exchange(request)
	if err != nil {
		return err
	}
	m.bytes += len(request) + len(line)
	if m.bytes > memoBytesMax {
		clear(m.answers)
		m.bytes = 0
	}
	m.answers[string(request)] = bytes.Clone(line)
	return decodeAnswer(line, answer)
}
