package stepper

import (
	"errors"
	"slices"
)

// A replay asks the same questions many times, because behaviours share their first steps. A
// question costs two switches between processes, which is far more than to look its answer up. For
// the same reason, a caller may announce its next questions. They are then asked along with
// another.

// memoBytesMax bounds the questions and answers that are kept, by their size as text. Decoded, they
// take a few times as much. When it is reached, all are dropped.
const memoBytesMax = 64 << 20

// memo has the evaluator's decoded answers by their requests. A nil memo keeps nothing.
type memo struct {
	answers map[string]any
	bytes   int
	// announced has the questions that go out with the next one.
	announced []question
}

// question is a request with the function that decodes its answer.
type question struct {
	request string
	decode  func(line []byte) (any, error)
}

// Remember lets a repeated query about a step, a state or messages cost no evaluation. The caller
// must not use symmetry or ignored guards afterwards, and must not change an answer.
func (s *Stepper) Remember() { s.memo = &memo{answers: map[string]any{}} }

func questionOf[T any](request []byte) question {
	return question{string(request), func(line []byte) (any, error) {
		var answer T
		err := decodeAnswer(line, &answer)
		return answer, err
	}}
}

// announce does nothing before [Stepper.Remember].
func (s *Stepper) announce(q question) {
	if m := s.memo; m != nil && m.answers[q.request] == nil {
		m.announced = append(m.announced, q)
	}
}

// askOnce is [Stepper.ask] for a request whose answer never changes.
func askOnce[T any](s *Stepper, request []byte) (answer T, err error) {
	if s.memo == nil {
		err = s.ask(request, &answer)
		return answer, err
	}
	known, isKnown := s.memo.answers[string(request)]
	if !isKnown {
		known, err = s.askWithAnnounced(questionOf[T](request))
	}
	answer, _ = known.(T)
	return answer, err
}

// askWithAnnounced returns the answer to a question, and keeps those to the announced ones too.
func (s *Stepper) askWithAnnounced(first question) (any, error) {
	m := s.memo
	others := slices.DeleteFunc(m.announced, func(q question) bool {
		return q.request == first.request
	})
	m.announced = nil
	if m.bytes > memoBytesMax {
		clear(m.answers)
		m.bytes = 0
	}
	lines := []byte(first.request)
	for _, q := range others {
		lines = append(lines, q.request...)
	}
	answer, err := s.keepAnswer(first, lines)
	for i := 0; i < len(others) && isSound(err); i++ {
		// If an announced question has no answer, the caller learns that when it asks.
		if _, failure := s.keepAnswer(others[i], nil); !isSound(failure) {
			return nil, failure
		}
	}
	return answer, err
}

// isSound reports whether the evaluator still answers after the result of a question.
func isSound(err error) bool { return err == nil || errors.Is(err, ErrUndefined) }

// keepAnswer sends some lines, and takes the next answer as that of a question.
func (s *Stepper) keepAnswer(q question, lines []byte) (any, error) {
	line, err := s.exchange(lines)
	if err != nil {
		return nil, err
	}
	answer, err := q.decode(line)
	if err == nil {
		s.memo.bytes += len(q.request) + len(line)
		s.memo.answers[q.request] = answer
	}
	return answer, err
}
