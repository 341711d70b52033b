// Package guards finds the guards of a specification's actions and the premises of its properties,
// and edits them in the text of the modules.
package guards
