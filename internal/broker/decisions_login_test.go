package broker

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/credentials"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
)

// register sends a login on a session, and returns the node's answer.
func register(
	t *testing.T, s *Session, id wire.ClientID, number wire.RequestNumber, body []byte,
) (*wire.Reply, wire.EvictionReason) {
	t.Helper()
	frame, _ := s.login(t.Context(), &wire.Request{
		Client: id, Number: number, Operation: wire.OperationRegister, Body: body,
	})
	from, err := wire.DecodeFromNode(frame)
	require.NoError(t, err)
	if from.Eviction != nil {
		return nil, from.Eviction.Reason
	}
	return from.Reply, 0
}

func loginBody(version uint32, user, password string) []byte {
	return protocol.MustAppend(nil, &protocol.Login{
		Version: protocol.Version{Protocol: version, Library: "t", Release: "1"},
		User:    user, Password: password,
	})
}

func TestALoginGetsTheReasonOfItsRefusal(t *testing.T) {
	t.Parallel()
	const current = protocol.ProtocolVersion
	p := newWorld(t, 1).processes[0]
	require.Zero(t, p.connect().do(protocol.OperationCreateUser,
		&protocol.CreateUser{Name: "off", Password: "secret", Status: protocol.UserInactive}))
	unknownToken := protocol.MustAppend(nil, &protocol.LoginWithToken{
		Version: protocol.Version{Protocol: current, Library: "t", Release: "1"}, Token: "unknown",
	})
	for name, tc := range map[string]struct {
		body []byte
		want wire.EvictionReason
	}{
		"half a version":   {[]byte{1, 2, 3}, wire.EvictedMalformedLogin},
		"only a version":   {loginBody(current, "off", "secret")[:4], wire.EvictedMalformedLogin},
		"only an old one":  {make([]byte, 4), wire.EvictedIncompatibleProtocol},
		"an older version": {loginBody(current-1, "off", "secret"), wire.EvictedIncompatibleProtocol},
		"a newer minor":    {loginBody(current+1<<10, "off", "secret"), wire.EvictedIncompatibleProtocol},
		"a newer patch":    {loginBody(current+1, "off", "secret"), wire.EvictedUserInactive},
		"a wrong password": {loginBody(current, "off", "wrong"), wire.EvictedInvalidCredentials},
		"an unknown token": {unknownToken, wire.EvictedInvalidToken},
	} {
		_, why := register(t, p.Open(name), p.runtime.DrawClient(), 0, tc.body)
		assert.Equal(t, tc.want, why, name)
	}
}

func TestALoginBindsTheConnectionUntilItsLogout(t *testing.T) {
	t.Parallel()
	p := newWorld(t, 1).processes[0]
	p.connect().createUser("ann")
	body, sizes := loginBody(protocol.ProtocolVersion, "ann", "secret"), []int{}
	for number := range wire.RequestNumber(2) {
		s, id, other := p.Open("test"), p.runtime.DrawClient(), p.runtime.DrawClient()
		assert.False(t, s.LoggedIn())
		reply, why := register(t, s, id, number, body)
		require.Zero(t, why)
		assert.Equal(t, number, reply.Number)
		assert.Equal(t, number > 0, s.numbered)
		assert.NotEqual(t, metadata.RootID, s.user)
		sizes = append(sizes, len(reply.Body))

		reply, _ = register(t, s, other, number, body)
		assert.Equal(t, protocol.StatusAlreadyLoggedIn, protocol.Status(reply.Status))
		logout := wire.Request{
			Client: other, Session: s.session, Number: 2, Operation: wire.OperationLogout,
		}
		s.logout(t.Context(), &logout)
		assert.True(t, s.LoggedIn(), "the logout of another client")
		logout.Client = id
		s.logout(t.Context(), &logout)
		assert.False(t, s.LoggedIn())
	}
	assert.Less(t, sizes[0], sizes[1], "only a client that numbers its requests gets a watermark")
}

func TestATokenServesUntilItExpiresOrIsDeleted(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	c := w.processes[0].connect()
	digest, op, now := credentials.DigestOf("t"), c.broker.meta.op.Load(), w.Now()
	for name, tc := range map[string]struct {
		token tokenLogin
		want  protocol.Status
	}{
		"a password":  {tokenLogin{expires: 1}, protocol.StatusOK},
		"no expiry":   {tokenLogin{digest, 0, op}, protocol.StatusOK},
		"before":      {tokenLogin{digest, now + 1, op}, protocol.StatusOK},
		"at its time": {tokenLogin{digest, now, op}, protocol.StatusUnauthenticated},
		"deleted":     {tokenLogin{digest, 0, op + 1}, protocol.StatusUnauthenticated},
	} {
		c.token = tc.token
		assert.Equal(t, tc.want, c.checkToken(t.Context()), name)
	}
}

func TestTheConfiguredRootPasswordIsSetOnlyOnce(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	p := w.processes[0]
	for _, password := range []string{"the first", "the second"} {
		p.boot()
		w.pass(50)
		p.config.RootPassword = password
		ctx, cancel := w.WithTimeout(t.Context(), 5*time.Second)
		require.NoError(t, p.bootstrap(ctx))
		require.NoError(t, ctx.Err(), "it ends by itself")
		cancel()
	}
	reply, why := register(t, p.Open("test"), p.runtime.DrawClient(), 0,
		loginBody(protocol.ProtocolVersion, "root", "the first"))
	require.Zero(t, why)
	assert.Zero(t, reply.Status)
}

func TestALoginWaitsForAConfiguredRootPassword(t *testing.T) {
	t.Parallel()
	for password, waits := range map[string]bool{"": false, "configured": true} {
		w := newWorld(t, 1)
		p := w.processes[0]
		w.pass(50)
		p.config.RootPassword = password
		began := w.now
		register(t, p.Open("test"), p.runtime.DrawClient(), 0,
			loginBody(protocol.ProtocolVersion, "root", "configured"))
		assert.Equal(t, waits, w.now-began >= time.Second)
	}
}

func TestALoginIsNotJudgedBeforeTheConfiguredRootPasswordIsSet(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	p := w.processes[0]
	w.pass(50)
	require.NoError(t, p.meta.do(t.Context(), p.proposeInitialLevel))
	w.pass(50)
	require.Positive(t, p.meta.op.Load())
	p.config.RootPassword = "configured"
	login := func(password string) (*wire.Reply, wire.EvictionReason) {
		return register(t, p.Open("test"), p.runtime.DrawClient(), 0,
			loginBody(protocol.ProtocolVersion, "root", password))
	}
	reply, why := login("configured")
	require.Zero(t, why)
	assert.Equal(t, protocol.StatusNotAccepted, protocol.Status(reply.Status))

	require.NoError(t, p.bootstrap(t.Context()))
	reply, why = login("configured")
	require.Zero(t, why)
	assert.Zero(t, reply.Status)
	_, why = login("wrong")
	assert.Equal(t, wire.EvictedInvalidCredentials, why)
}

func TestCredentialsAreNotJudgedBeforeTheFirstOp(t *testing.T) {
	t.Parallel()
	_, status := newWorld(t, 3).processes[0].credentials(codeUser, []byte("root"))
	assert.Equal(t, protocol.StatusNotAccepted, status)
}
