// Package ownspec checks a user's system against the user's own TLA+ specification. It has only the
// tests of the packages below it, which share their running evaluators:
//
//   - stepper evaluates single steps of the specification with TLC;
//   - validate decides whether logs are a behaviour;
//   - behave generates behaviours, and drives a program through them.
package ownspec
