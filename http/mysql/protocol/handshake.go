package protocol

import (
	"bufio"
	"crypto/rand"
	"crypto/tls"
	"io"
	"net"

	"github.com/assaydb/assay/storage/errs"
)

// Capabilities are the optional parts of the protocol that one side supports.
type Capabilities uint32

// The capabilities that this server offers.
const (
	longPassword     Capabilities = 1 << 0
	foundRows        Capabilities = 1 << 1
	longFlag         Capabilities = 1 << 2
	connectWithDB    Capabilities = 1 << 3
	LocalFiles       Capabilities = 1 << 7
	protocol41       Capabilities = 1 << 9
	ssl              Capabilities = 1 << 11
	transactions     Capabilities = 1 << 13
	secureConnection Capabilities = 1 << 15
	MultiStatements  Capabilities = 1 << 16
	multiResults     Capabilities = 1 << 17
	pluginAuth       Capabilities = 1 << 19
	connectAttrs     Capabilities = 1 << 20
	longAuthData     Capabilities = 1 << 21

	offered = longPassword | foundRows | longFlag | connectWithDB | LocalFiles | protocol41 | ssl | transactions |
		secureConnection | MultiStatements | multiResults | pluginAuth | connectAttrs | longAuthData
)

// compress is not offered. A client that asks for it all the same would wait for compressed packets.
const compress Capabilities = 1 << 5

// maxLoginBytes bounds each packet of a client that is not yet authenticated.
const maxLoginBytes = 64 << 10

// Login is what a client says about itself.
type Login struct {
	Capabilities Capabilities
	User         string
	Database     string
	Charset      Charset
	Program      string               // the attribute program_name, or else the driver's name
	TLS          *tls.ConnectionState // nil without TLS

	plugin string
	nonce  []byte // from the server
	proof  []byte // the plugin's answer to it
}

// Greet opens the conversation, switches to TLS if the client asks for it, and reads the login.
func (c *Conn) Greet(id uint32, version string, config *tls.Config) (*Login, error) {
	login := &Login{nonce: []byte(rand.Text()[:20])}
	c.Write(greeting(id, version, login.nonce))
	packet, err := c.read(maxLoginBytes, StallTimeout)
	if err != nil {
		return nil, err
	}

	if Capabilities(newReader(packet).fixed(4))&ssl != 0 {
		secure := tls.Server(bufferedSocket{c.socket, c.in}, config)
		c.socket, c.in = secure, bufio.NewReader(secure)
		if packet, err = c.read(maxLoginBytes, StallTimeout); err != nil {
			return nil, err
		}
		login.TLS = new(secure.ConnectionState())
	}
	return login, login.parse(packet)
}

// bufferedSocket reads through the buffer that may already hold the start of the TLS handshake.
type bufferedSocket struct {
	net.Conn
	in io.Reader
}

func (s bufferedSocket) Read(p []byte) (int, error) { return s.in.Read(p) }

func greeting(id uint32, version string, nonce []byte) []byte {
	const protocolVersion = 10
	p := append([]byte{protocolVersion}, version+"\x00"...)
	p = appendFixed(p, uint64(id), 4)
	p = append(append(p, nonce[:8]...), 0)
	p = appendFixed(p, uint64(offered), 2)
	p = append(p, utf8mb4Bin)
	p = appendFixed(p, Autocommit, 2)
	p = appendFixed(p, uint64(offered>>16), 2)
	p = append(p, byte(len(nonce)+1))
	p = append(p, make([]byte, 10)...)
	p = append(append(p, nonce[8:]...), 0)
	return append(p, nativePlugin+"\x00"...)
}

func (l *Login) parse(packet []byte) error {
	r := newReader(packet)
	asked := Capabilities(r.fixed(4))
	if asked&compress != 0 {
		e := errs.New(errs.Invalid, "compression-unsupported", "this server does not compress the protocol")
		e.MySQL = 1043
		return e.WithHint("turn off the client's option compress")
	}
	l.Capabilities = asked & offered
	if l.Capabilities&protocol41 == 0 {
		return Malformed("the client is older than MySQL 4.1")
	}

	r.Next(4) // packet size
	l.Charset = charsetOf(r.fixed(1))
	r.Next(23) // filler
	l.User, l.proof = r.terminated(), r.text()
	if l.Capabilities&connectWithDB != 0 {
		l.Database = r.terminated()
	}
	return l.parseOptions(r)
}

// ChangeUser replaces the login with the one in a COM_CHANGE_USER.
func (l *Login) ChangeUser(body []byte) error {
	r := newReader(body)
	l.User, l.proof, l.Database = r.terminated(), r.text(), r.terminated()
	if r.Remaining() >= 2 {
		l.Charset = charsetOf(r.fixed(2))
	}
	return l.parseOptions(r)
}

func (l *Login) parseOptions(r reader) error {
	l.plugin = nativePlugin
	if l.Capabilities&pluginAuth != 0 && r.Remaining() > 0 {
		l.plugin = r.terminated()
	}
	if l.Capabilities&connectAttrs == 0 || r.Remaining() == 0 {
		return r.check()
	}

	for attrs := newReader(r.text()); attrs.Remaining() > 0 && attrs.Err() == nil; {
		name, value := string(attrs.text()), string(attrs.text())
		if name == "program_name" || name == "_client_name" && l.Program == "" {
			l.Program = value
		}
	}
	return r.check()
}
