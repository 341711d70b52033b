// Package pemfile reads the PEM files of TLS. It takes them in each form that package input
// decodes, such as with a byte order mark, and refuses a file that has no end.
package pemfile
