package client

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/broker/heartbeat"
)

// Each new connection logs in, also months after the client was opened. By then the password may
// have changed, or the token may have expired. So a running client accepts new credentials.

// credentials holds the user and password, or the token, with which a client logs in. Any goroutine
// may call its methods.
type credentials struct {
	// mu guards the fields below.
	mu sync.Mutex
	// user is the user's name, or "" if the client uses a token.
	user string
	// password is kept for the login after a rename of the user.
	password string
	// login is the encoded body of a login, which the protocol calls a Register.
	login []byte
	// releasingLogin is the login body for the session of a [GroupConsumer]. It also announces that,
	// when a partition is reassigned, this member will itself tell the cluster once it has finished
	// with that partition.
	releasingLogin []byte
	// userID is the user of the last login that has succeeded.
	userID uint32
	// refused reports that the cluster has refused the last login with these credentials. Work in the
	// background then stops trying, because the nodes would throttle all logins of the user.
	refused bool
}

// libraryVersion is the version of this library in a login. Its suffix tells the node that the
// client's group members send periodic pings.
const libraryVersion = "1" + heartbeat.Pings

func encodeLogin(library, user, password, token string) ([]byte, error) {
	version := protocol.Version{
		Protocol: protocol.ProtocolVersion, Library: "viewstamp-go", Release: library,
	}
	var body protocol.Body = &protocol.Login{Version: version, User: user, Password: password}
	if token != "" {
		body = &protocol.LoginWithToken{Version: version, Token: token}
	}
	return protocol.Encode(body)
}

func (k *credentials) set(user, password, token string) error {
	login, err := encodeLogin(libraryVersion, user, password, token)
	if err != nil {
		return err
	}
	releasing, err := encodeLogin(libraryVersion+heartbeat.Releases, user, password, token)
	if err != nil {
		return err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.user, k.password, k.login, k.releasingLogin, k.refused = user, password, login, releasing, false
	return nil
}

// body returns the body of a login. releases is set for the session of a [GroupConsumer].
func (k *credentials) body(releases bool) []byte {
	k.mu.Lock()
	defer k.mu.Unlock()
	if releases {
		return k.releasingLogin
	}
	return k.login
}

func (k *credentials) owner() uint32 {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.userID
}

// of returns the client's user name and password. isOwn reports whether the client logs in by
// password as the given user.
func (k *credentials) of(user protocol.Identifier) (name, password string, isOwn bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	isOwn = k.user != "" && (user == protocol.Named(k.user) || user == protocol.ID(k.userID))
	return k.user, k.password, isOwn
}

func (k *credentials) areRefused() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.refused
}

// note records the answer to a login, unless the credentials have changed meanwhile.
func (k *credentials) note(login []byte, out Output) {
	k.mu.Lock()
	defer k.mu.Unlock()
	switch {
	case !bytes.Equal(login, k.login) && !bytes.Equal(login, k.releasingLogin):
	case out.LoggedIn != nil:
		k.userID, k.refused = out.LoggedIn.UserID, false
	case out.LoginFailed != nil:
		k.refused = true
	}
}

// logIn connects a session to a node, and returns its output after the reply to the login. The
// connection is nil if the dial has failed.
func (c *Client) logIn(address string, s *Session) (*connection, Output, error) {
	conn, err := c.dial(address, s.config.Client)
	if err != nil {
		return nil, Output{}, err
	}
	s.config.Login = c.credentials.body(s.releases)
	out, err := c.register(conn, s, s.Connected().Send)
	return conn, out, err
}

// register sends the Register of a session. Close need not wait for its reply.
func (c *Client) register(conn *connection, s *Session, frame []byte) (Output, error) {
	defer context.AfterFunc(c.closing, func() { conn.fail(errClosed) })()
	out, err := conn.step(s, frame, nil)
	c.credentials.note(s.config.Login, out)
	return out, err
}

// adoptCredentials is called after a request to change the client's own name or password. err is
// that request's error. If the request has succeeded, later logins use the new credentials. After
// an unknown outcome, a trial login shows whether they are valid, and err is returned.
func (c *Client) adoptCredentials(ctx context.Context, user, password string, err error) error {
	if err == nil {
		return c.credentials.set(user, password, "")
	}
	if errors.Is(err, ErrUnknown) {
		_ = c.SetCredentials(ctx, user, password, "") // If it fails, the old ones stay.
	}
	return err
}

// SetCredentials makes later logins use a user with a password, or else a token. It tries them
// first, and changes nothing if that fails. Open connections and group memberships stay.
//
// It returns the errors of [Open], and an error if the credentials belong to another user than the
// client's.
func (c *Client) SetCredentials(ctx context.Context, user, password, token string) error {
	options := c.cluster.Options
	options.Addresses = c.candidates()
	options.User, options.Password, options.Token = user, password, token
	trial, err := Open(ctx, options)
	if err != nil {
		return fmt.Errorf("set credentials: %w", err)
	}
	_ = trial.Logout(ctx) // Otherwise the cluster evicts that session later.
	if trial.credentials.owner() != c.credentials.owner() {
		return errors.New("set credentials: they belong to another user; open a new client for it")
	}
	return c.credentials.set(user, password, token)
}
