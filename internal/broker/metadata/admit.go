package metadata

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"io"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/credentials"
	"github.com/viewstamp/viewstamp/internal/broker/topicconfig"
)

// Admission is a request that is being checked and rewritten before it enters the log.
// [Machine.Admit] creates it, and [Admission.Body] finishes it. It holds no lock or other resource
// that other requests wait for.
type Admission struct {
	operation wire.Operation
	body      []byte
	stored    string // the hash of the password that is to change
	iggy      bool
	request   protocol.Body // nil if the body cannot be read
	refusal   protocol.Status
}

// Admit begins the admission of a request. It does the fast steps: it decodes the body, rewrites a
// topic's options, and looks up the state that [Admission.Body] needs.
func (m *Machine) Admit(operation wire.Operation, body []byte) Admission {
	a := Admission{operation: operation, body: body, iggy: m.iggy}
	r := protocol.RequestOf(protocol.CodeOf(operation))
	if r != nil && protocol.Decode(body, r) == nil {
		a.request = r
	}
	switch r := a.request.(type) {
	case *protocol.ChangePassword:
		if u, status := m.findUser(r.User); status == protocol.StatusOK {
			a.stored = u.hash
		}
	case *protocol.CreateTopic:
		r.Options, a.refusal = a.admitOptions(
			withDurability(r.Options),
			topicconfig.Creating,
			r.Partitions,
		)
		a.body, _ = protocol.Encode(r) // Overlong options yield an undecodable body.
	case *protocol.UpdateTopic:
		r.Options, a.refusal = a.admitOptions(r.Options, topicconfig.Changing, 0)
		a.body, _ = protocol.Encode(r)
	}
	if m.iggy {
		a.refusal = cmp.Or(a.checkIggy(), a.refusal)
	}
	return a
}

// Refusal returns why the request is kept out of the log, or [protocol.StatusOK]. The refusal
// depends only on the request and the cluster's profile, so a retry is refused too, and no copy can
// be in the log.
func (a Admission) Refusal() protocol.Status { return a.refusal }

// Slow reports whether [Admission.Body] hashes passwords. Each hash takes tens of milliseconds and
// 19 MiB, so the caller should then run Body outside the event loop.
func (a Admission) Slow() bool {
	return a.operation == protocol.OperationCreateUser ||
		a.operation == protocol.OperationChangePassword
}

// refused enters the log in place of a wrong current password in a ChangePassword. It equals no
// stored hash.
const refused = "!"

// Body returns the body to put into the prepare. Passwords are replaced by hashes, with salts from
// random. For a new token, the token's digest is appended, and the token itself is returned for the
// reply's payload, [protocol.RawToken]. For all other operations token is empty.
//
// A request that the state machine will refuse still enters the log, so that the client's request
// numbers have no gap. But its secrets must stay out of the log: a malformed body that may have a
// password is logged as an empty body, and a wrong password as a marker that matches no hash.
//
// Errors: a failed read from random. The request must not enter the log then.
func (a Admission) Body(random io.Reader) (body []byte, token string, err error) {
	switch r := a.request.(type) {
	case *protocol.CreateUser:
		logged := *r
		logged.Password, err = hashed(random, r.Password)
		body = protocol.MustAppend(nil, &logged)
	case *protocol.ChangePassword:
		logged := protocol.ChangePassword{User: r.User, Current: refused}
		if credentials.VerifyPassword(a.stored, r.Current) {
			logged.Current = a.stored
		}
		logged.New, err = hashed(random, r.New)
		body = protocol.MustAppend(nil, &logged)
	default:
		if a.operation == protocol.OperationCreateToken {
			body, token, err = a.createToken(random)
		} else if !a.Slow() { // Otherwise the body is unreadable, and may have a password.
			body = a.body
		}
	}
	if err != nil {
		return nil, "", fmt.Errorf("admit operation %d: %w", uint8(a.operation), err)
	}
	return body, token, nil
}

// offsetBytes is the size of the offset that [WithOffset] appends to a DeleteSegments.
const offsetBytes = 8

// WithOffset returns the body of a [protocol.OperationDeleteSegments] as it enters the log. It
// appends the offset below which segments are to be deleted, or 0 to delete none.
func WithOffset(body []byte, below uint64) []byte {
	return binary.LittleEndian.AppendUint64(append([]byte(nil), body...), below)
}

// hashed returns the hash of a password. For an empty password it returns an empty string, which
// the state machine refuses.
func hashed(random io.Reader, password string) (string, error) {
	if password == "" {
		return "", nil
	}
	return credentials.HashPassword(random, password)
}

func (a Admission) createToken(random io.Reader) ([]byte, string, error) {
	token, err := credentials.NewToken(random)
	if err != nil {
		return nil, "", err
	}
	digest := credentials.DigestOf(token)
	body := append([]byte(nil), a.body...)
	return append(body, digest[:]...), token, nil
}

// TokenReply adds the token from [Admission.Body] to the reply to a
// [protocol.OperationCreateToken]. If the reply is repeated for a retry, token is empty, because
// the cluster stores only a token's digest. A success then becomes [protocol.StatusTokenExists].
func TokenReply(reply []byte, token string) []byte {
	var r protocol.Result
	switch {
	case protocol.Decode(reply, &r) != nil || len(r.Rejections) > 0:
		return reply
	case token == "":
		return protocol.Reject(nil, protocol.StatusTokenExists)
	}
	return protocol.MustAppend(append([]byte(nil), reply...), &protocol.RawToken{Token: token})
}

// RootPassword returns the body of a [protocol.OperationChangePassword] that gives the root its
// first password, with a salt from random. The cluster itself sends the request, as the root. It is
// refused if the root already has a password, so it is safe to send at every start.
//
// Errors: those of [credentials.HashPassword].
func RootPassword(random io.Reader, password string) ([]byte, error) {
	hash, err := credentials.HashPassword(random, password)
	if err != nil {
		return nil, err
	}
	return protocol.MustAppend(nil, &protocol.ChangePassword{
		User: protocol.ID(RootID), New: hash,
	}), nil
}
