// Package faultmatrix is test support: it checks crash safety by injecting a fault
// at every storage operation of an action. Only tests and the verify command use it.
//
// A [Subject] defines the action, and checks the disk afterwards. The package runs and counts every
// combination of
//
//	operation x {fails before, fails after, is torn} x {kill, power loss}
//
// until the action has no further operation. The same subjects and seeds give the same cases.
package faultmatrix
