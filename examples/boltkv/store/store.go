package store

import (
	"bytes"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/replicate"
	bolt "go.etcd.io/bbolt"
)

var (
	bucketValues, bucketMeta = []byte("values"), []byte("meta")
	keyIndex, keyDigest      = []byte("index"), []byte("digest")
)

// mapBytes is the address space for the file. bbolt cannot enlarge its mapping while a snapshot is
// written, so commands would wait for that snapshot once the file outgrows this size.
const mapBytes = 64 << 30

// Store is a [replicate.Durable], a [replicate.Freezer] and a [replicate.Digester].
type Store struct {
	db      *bolt.DB
	file    string
	options bolt.Options
	// index and digest are those in the file. The digest is the XOR of the hashes of all entries.
	index  uint64
	digest [sha256.Size]byte
}

var (
	_ replicate.Durable  = (*Store)(nil)
	_ replicate.Freezer  = (*Store)(nil)
	_ replicate.Digester = (*Store)(nil)
)

// Traits lets commands go on during reads, each of which has a transaction of its own.
func (*Store) Traits() replicate.Traits { return replicate.Traits{IsolatedReads: true} }

// Open opens or creates the store in a directory.
func Open(directory string) (*Store, error) { return open(directory, bolt.Options{}) }

func open(directory string, options bolt.Options) (*Store, error) {
	options.InitialMmapSize, options.Timeout = mapBytes, time.Second
	s := &Store{file: filepath.Join(directory, "state.db"), options: options}
	return s, s.load()
}

// load opens the file, and creates it if there is none.
func (s *Store) load() (err error) {
	if _, err := os.Stat(s.file); errors.Is(err, os.ErrNotExist) {
		if err := s.replace(s.create); err != nil {
			return fmt.Errorf("create %s: %w", s.file, err)
		}
	}
	s.db, err = bolt.Open(s.file, 0o600, &s.options)
	if err != nil {
		return fmt.Errorf("open %s: %w", s.file, err)
	}
	return s.db.View(func(tx *bolt.Tx) error {
		meta := tx.Bucket(bucketMeta)
		s.index = binary.BigEndian.Uint64(meta.Get(keyIndex))
		copy(s.digest[:], meta.Get(keyDigest))
		return nil
	})
}

// create writes an empty store to a file.
func (s *Store) create(file *os.File) error {
	db, err := bolt.Open(file.Name(), 0o600, &s.options)
	if err != nil {
		return err
	}
	return errors.Join(db.Update(func(tx *bolt.Tx) error {
		if _, err := tx.CreateBucket(bucketValues); err != nil {
			return err
		}
		if _, err := tx.CreateBucket(bucketMeta); err != nil {
			return err
		}
		return s.putMeta(tx)
	}), db.Close())
}

// replace gives the store's file new contents. A crash leaves the old ones or the new ones.
func (s *Store) replace(fill func(*os.File) error) error {
	file, err := os.OpenFile(s.file+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	if err := errors.Join(fill(file), s.sync(file), file.Close()); err != nil {
		return err
	}
	if err := os.Rename(file.Name(), s.file); err != nil {
		return err
	}
	directory, err := os.Open(filepath.Dir(s.file))
	if err != nil {
		return err
	}
	return errors.Join(s.sync(directory), directory.Close())
}

func (s *Store) sync(file *os.File) error {
	if s.options.NoSync {
		return nil
	}
	return file.Sync()
}

func (s *Store) putMeta(tx *bolt.Tx) error {
	meta := tx.Bucket(bucketMeta)
	return errors.Join(meta.Put(keyIndex, binary.BigEndian.AppendUint64(nil, s.index)),
		meta.Put(keyDigest, s.digest[:]))
}

// Get returns a value, or nil. Calls may overlap with each other.
func (s *Store) Get(key string) (value []byte, err error) {
	err = s.db.View(func(tx *bolt.Tx) error {
		value = bytes.Clone(tx.Bucket(bucketValues).Get([]byte(key)))
		return nil
	})
	return value, err
}

// ApplyBatch implements [replicate.Durable].
func (s *Store) ApplyBatch(commands []replicate.Command) ([][]byte, error) {
	results := make([][]byte, len(commands))
	return results, s.db.Update(func(tx *bolt.Tx) (err error) {
		for i, c := range commands {
			if results[i], err = s.apply(tx.Bucket(bucketValues), c.Data); err != nil {
				return err
			}
			s.index = c.Index
		}
		return s.putMeta(tx)
	})
}

func (s *Store) apply(values *bolt.Bucket, command []byte) (result []byte, err error) {
	kind, key, value, valid := decode(command)
	old := values.Get(key)
	if !valid || len(old)+len(value) > bolt.MaxValueSize {
		return nil, nil
	}
	if kind == kindAppend {
		value = slices.Concat(old, value)
		result = value
	}
	s.toggle(key, old)
	s.toggle(key, value)
	return result, values.Put(key, value)
}

// toggle adds an entry to the digest, or takes it out again. An empty value counts as no entry.
func (s *Store) toggle(key, value []byte) {
	if len(value) > 0 {
		keyHash, hash := sha256.Sum256(key), sha256.New()
		hash.Write(keyHash[:])
		hash.Write(value)
		subtle.XORBytes(s.digest[:], s.digest[:], hash.Sum(nil))
	}
}

// Apply implements [replicate.Machine]. The node calls [Store.ApplyBatch] instead.
func (s *Store) Apply(c replicate.Command) []byte {
	results, err := s.ApplyBatch([]replicate.Command{c})
	if err != nil {
		panic(err)
	}
	return results[0]
}

// AppliedIndex implements [replicate.Durable].
func (s *Store) AppliedIndex() (uint64, error) { return s.index, nil }

// StateDigest implements [replicate.Digester].
func (s *Store) StateDigest() []byte { return s.digest[:] }

// Sync implements [replicate.Durable]. bbolt has synced each transaction already: without that, a
// power cut could corrupt its file.
func (*Store) Sync() error { return nil }

// Freeze implements [replicate.Freezer]. A read transaction keeps the present state.
func (s *Store) Freeze() func(io.Writer) error {
	tx, err := s.db.Begin(false)
	return func(w io.Writer) error {
		if err != nil {
			return err
		}
		_, err := tx.WriteTo(w)
		return errors.Join(err, tx.Rollback())
	}
}

// Snapshot implements [replicate.Machine]. It writes a copy of the file.
func (s *Store) Snapshot(w io.Writer) error { return s.Freeze()(w) }

// Restore implements [replicate.Machine].
func (s *Store) Restore(r io.Reader) error {
	err := s.replace(func(file *os.File) error {
		_, err := io.Copy(file, r)
		return err
	})
	if err != nil {
		return err
	}
	if err := s.db.Close(); err != nil {
		return err
	}
	return s.load()
}

// Close implements [replicate.Durable].
func (s *Store) Close() error { return s.db.Close() }
