package clientcmd

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"os"
	"strconv"

	"github.com/spf13/pflag"

	"github.com/viewstamp/viewstamp/internal/util/pemfile"
)

// tlsFlags say whether a command connects through TLS, and with which files.
type tlsFlags struct {
	// on asks for TLS even if no file is named.
	on bool
	// authority, certificate and key are PEM files, or empty.
	authority, certificate, key string
	// invalid is the error of a value of VIEWSTAMP_TLS that is neither true nor false.
	invalid error
}

func (f *tlsFlags) add(flags *pflag.FlagSet) {
	text := cmp.Or(os.Getenv("VIEWSTAMP_TLS"), "false")
	on, err := strconv.ParseBool(text)
	if err != nil {
		f.invalid = fmt.Errorf("VIEWSTAMP_TLS is %q, expected true or false", text)
	}
	flags.BoolVar(&f.on, "tls", on, "connect through TLS (VIEWSTAMP_TLS)")
	flags.StringVar(&f.authority, "tls-authority", os.Getenv("VIEWSTAMP_TLS_AUTHORITY"),
		"PEM file with the CA that signed the nodes' certificates; implies --tls "+
			"(VIEWSTAMP_TLS_AUTHORITY)")
	flags.StringVar(&f.certificate, "tls-certificate", os.Getenv("VIEWSTAMP_TLS_CERTIFICATE"),
		"PEM file with a client certificate; implies --tls (VIEWSTAMP_TLS_CERTIFICATE)")
	flags.StringVar(&f.key, "tls-key", os.Getenv("VIEWSTAMP_TLS_KEY"),
		"PEM file with that certificate's key, unless the certificate's file has it (VIEWSTAMP_TLS_KEY)")
}

// keyFile returns the file that has the client's key, or "" if it has none.
func (f *tlsFlags) keyFile() string { return cmp.Or(f.key, f.certificate) }

// config reads the files. It returns nil for a connection without TLS.
func (f *tlsFlags) config() (config *tls.Config, err error) {
	if f.invalid != nil || !f.on && f.authority == "" && f.keyFile() == "" {
		return nil, f.invalid
	}
	config = &tls.Config{MinVersion: tls.VersionTLS13}
	if f.keyFile() != "" {
		pair, err := pemfile.KeyPair(f.certificate, f.keyFile())
		if err != nil {
			return nil, fmt.Errorf("--tls-certificate and --tls-key: %w; name two PEM files", err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	if f.authority != "" {
		if config.RootCAs, _, err = pemfile.Authorities(f.authority); err != nil {
			return nil, fmt.Errorf("--tls-authority: %w", err)
		}
	}
	return config, nil
}
