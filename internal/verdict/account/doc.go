// Package account records what a checker has done with each part of a user's question.
//
// A checker can pass because a part of the question has dropped out: a theorem that it did not
// recognise, a line of the cfg, a field of a log. A list of such cases is never complete. So each
// checker first enters every part that the user supplied into a [Ledger], where it starts as
// unchecked. The code that handles a part must then say so. A part that is still unchecked at the
// end keeps the verdict from being a pass.
package account
