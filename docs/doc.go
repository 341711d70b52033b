// Package docs holds the manual and exports nothing. Start reading at README.md.
//
// Its tests run the commands that the pages show, check their links, and generate the command
// and configuration reference. CONTRIBUTING.md describes how a page marks its commands.
package docs
