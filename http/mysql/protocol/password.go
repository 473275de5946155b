package protocol

import (
	"bytes"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha1"
	"crypto/subtle"
	"crypto/x509"
	"encoding/pem"
	"slices"
	"sync"
)

const (
	nativePlugin = "mysql_native_password"
	sha2Plugin   = "caching_sha2_password"
)

// The bytes with which the packets of an authentication exchange begin.
const (
	moreData      = 0x01
	wantPublicKey = 0x02
	fastAuthOK    = 0x03
	wantPassword  = 0x04
	authSwitch    = 0xfe
)

// IsNative reports whether the client answered the greeting with mysql_native_password.
func (l *Login) IsNative() bool { return l.plugin == nativePlugin }

// Proves reports whether the native answer shows that the client knows the secret with this SHA1(SHA1(secret)). That
// answer is SHA1(secret) XOR SHA1(nonce, SHA1(SHA1(secret))).
func (l *Login) Proves(doubleSHA1 []byte) bool {
	if len(l.proof) != sha1.Size {
		return false
	}
	single := sha1.Sum(slices.Concat(l.nonce, doubleSHA1))
	subtle.XORBytes(single[:], single[:], l.proof)
	double := sha1.Sum(single[:])
	return subtle.ConstantTimeCompare(double[:], doubleSHA1) == 1
}

// AskPassword switches to caching_sha2_password and returns the password, which travels under TLS or else under RSA.
// If it is not needed, the exchange ends before it is sent.
func (c *Conn) AskPassword(l *Login, needed bool) (string, error) {
	if l.Capabilities&pluginAuth == 0 { // too old to switch
		return "", nil
	}
	answer, err := c.ask(slices.Concat([]byte{authSwitch}, []byte(sha2Plugin+"\x00"), l.nonce, []byte{0}))
	if err != nil || len(answer) <= 1 { // an empty password
		return "", err
	}
	if !needed {
		c.Write([]byte{moreData, fastAuthOK})
		return "", nil
	}

	if answer, err = c.ask([]byte{moreData, wantPassword}); err == nil && l.TLS == nil {
		answer, err = c.askEncrypted(answer, l.nonce)
	}
	return string(bytes.TrimSuffix(answer, []byte{0})), err
}

func (c *Conn) ask(question []byte) ([]byte, error) {
	c.Write(question)
	return c.read(maxLoginBytes, StallTimeout)
}

// passwordKey is the RSA key of this process. Few servers ever need it.
var passwordKey = sync.OnceValues(func() (*rsa.PrivateKey, error) { return rsa.GenerateKey(rand.Reader, 2048) })

func (c *Conn) askEncrypted(request, nonce []byte) ([]byte, error) {
	if !bytes.Equal(request, []byte{wantPublicKey}) {
		return nil, Malformed("a password needs TLS or the server's public key")
	}
	key, err := passwordKey()
	if err != nil {
		return nil, err
	}
	public, err := x509.MarshalPKIXPublicKey(&key.PublicKey)
	if err != nil {
		return nil, err
	}

	sealed, err := c.ask(append([]byte{moreData}, pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: public})...))
	if err != nil {
		return nil, err
	}
	password, err := rsa.DecryptOAEP(sha1.New(), nil, key, sealed, nil)
	if err != nil {
		return nil, Malformed("the password cannot be decrypted")
	}

	for i := range password {
		password[i] ^= nonce[i%len(nonce)]
	}
	return password, nil
}
