package tlccfg

import "github.com/viewstamp/viewstamp/internal/check/account"

// Enter adds each constant and each name of the file to a ledger, with its keyword as its kind. It
// returns the new parts, which are unchecked.
func (c Config) Enter(l *account.Ledger) []*account.Part {
	before := len(l.Parts)
	for _, k := range c.Constants() {
		value := c.text[k.value[0].at:k.value[len(k.value)-1].end()]
		l.Enter("CONSTANT", k.Name+" "+k.sign.text+" "+value, "")
	}
	for _, s := range c.Sections {
		for _, w := range s.words {
			if s.Keyword != "CONSTANT" {
				l.Enter(s.Keyword, w.text, "")
			}
		}
	}
	return l.Parts[before:]
}
