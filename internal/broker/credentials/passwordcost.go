package credentials

// This file has the cost of the password hashes that a process makes.
//
// A test of a whole broker hashes the root's password for each new cluster, and again for each
// login. At the real cost, that takes most of its CPU time. Such tests call [LowerForTests]. A hash
// names its own cost, so the code that verifies it is the same in both cases.
