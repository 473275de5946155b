package erasure

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// Only the versions of a result show that a patient has had two numbers, and an erasure removes those versions. So it
// leaves a link, by which a later erasure or opt-out finds the numbers that it has spared.
//
// A link holds no number in clear, and an erased number only as a keyed hash. Each of the patient's numbers has a
// record under its keyed hash, which a second keyed hash of that number unlocks. That record has a random key, which in
// turn names and unlocks the list of the spared numbers:
//
//	link/HASH(P9)/…  ->  key  ->  link-group/HASH(key)  ->  [P1]
//
// Whoever lacks all of the patient's numbers can only test guesses, as against the list itself. The records are of
// catalog.ErasedKind, so a restore keeps them. Their names sort after those of the list, where no release reads them.
const (
	linkPrefix  = "link/"
	groupPrefix = "link-group/"
)

// Number is a patient's canonical identifier. Source is empty if all sources share it.
type Number struct {
	Identifier string `json:"identifier"`
	Source     string `json:"source,omitempty"`
}

// Link is the numbers of one patient that earlier erasures have spared.
type Link struct {
	Spared []Number
	keys   []string
}

// linkGroup is the record of the spared numbers. Keys name all such records of the patient, one for each erasure, so
// that the next erasure can take its number out of every one.
type linkGroup struct {
	Spared []Number `json:"spared"`
	Keys   []string `json:"keys"`
}

// linkEnd is the record of one number.
type linkEnd struct {
	Source string `json:"source,omitempty"`
	Key    string `json:"key"`
}

// Links returns those from an identifier, in the sources that pass a test.
func Links(snap *catalog.Snapshot, identifier string, inSource func(string) bool) (links []Link, _ error) {
	records := snap.Records(catalog.ErasedKind)
	key, exists := records.Get(keyName)
	if !exists {
		return nil, nil
	}
	secret := linkSecret(key)
	for name, body := range records.Prefix(linkPrefix + secret.name(identifier) + "/") {
		var end linkEnd
		if err := secret.open(identifier, name, body, &end); err != nil {
			return nil, err
		}
		name := groupPrefix + secret.name(end.Key)
		body, isLeft := records.Get(name)
		if !isLeft || !inSource(end.Source) {
			continue
		}
		var group linkGroup
		if err := secret.open(end.Key, name, body, &group); err != nil {
			return nil, err
		}
		links = append(links, Link{group.Spared, group.Keys})
	}
	return links, nil
}

// Link makes Submit tie the numbers of one patient together. It also updates the patient's earlier links, so that none
// keeps a number that is erased now.
func (r *Request) Link(erased, spared []Number, earlier []Link) {
	secret := linkSecret(r.List.key)
	group := linkGroup{Spared: spared}
	for _, link := range earlier {
		group.Keys = append(group.Keys, link.keys...)
	}
	if len(spared) > 0 {
		key := rand.Text()
		group.Keys = append(group.Keys, key)
		for _, n := range slices.Concat(erased, spared) {
			name := linkPrefix + secret.name(n.Identifier) + "/" + secret.name(n.Source)
			r.link(name, secret.seal(n.Identifier, linkEnd{n.Source, key}))
		}
	}
	slices.Sort(group.Keys)
	group.Keys = slices.Compact(group.Keys)
	for _, key := range group.Keys {
		var body string
		if len(spared) > 0 {
			body = secret.seal(key, group)
		}
		r.link(groupPrefix+secret.name(key), body)
	}
}

func (r *Request) link(name, body string) {
	if r.links == nil {
		r.links = map[string]string{}
	}
	r.links[name] = body
}

// linkSecret is the key of the list.
type linkSecret []byte

func (s linkSecret) hash(purpose, text string) []byte {
	mac := hmac.New(sha256.New, s)
	mac.Write([]byte("\x00" + purpose + "\x00" + text)) // no identifier has a control character
	return mac.Sum(nil)
}

func (s linkSecret) name(text string) string {
	return hex.EncodeToString(s.hash("name", text)[:macBytes])
}

func (s linkSecret) cipher(text string) cipher.AEAD {
	block, _ := aes.NewCipher(s.hash("lock", text)) // cannot fail for 32 bytes
	aead, _ := cipher.NewGCMWithRandomNonce(block)  // cannot fail for AES
	return aead
}

func (s linkSecret) seal(with string, v any) string {
	text, _ := json.Marshal(v) // cannot fail for strings
	return base64.StdEncoding.EncodeToString(s.cipher(with).Seal(nil, nil, text, nil))
}

func (s linkSecret) open(with, name, body string, v any) error {
	text, err := base64.StdEncoding.DecodeString(body)
	if err == nil {
		text, err = s.cipher(with).Open(nil, nil, text, nil)
	}
	if err != nil {
		return errs.New(errs.Corrupt, "bad-record", "record %s of the erasures cannot be read: %w", name, err)
	}
	return decode(name, string(text), v)
}
