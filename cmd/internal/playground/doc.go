// Package playground assembles the playground's site, and serves it for "viewstamp play". The page
// sends each request to scenario.Play, either through this server or as WebAssembly (see the
// commands wasm and site). The server keeps no state and reads no file.
package playground
