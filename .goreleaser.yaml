# Release archives. docs/internals/checks.md has the commands.
version: 2
project_name: viewstamp

before:
  hooks:
    - go run ./cmd/internal/distfiles out/release

builds:
  - main: ./cmd/viewstamp
    env: [CGO_ENABLED=0]
    # Go stamps the tag and the commit into the binary, as it does for `go install`.
    flags: [-trimpath, -buildvcs=true]
    ldflags: [-s -w]
    mod_timestamp: "{{ .CommitTimestamp }}"
    targets: [linux_amd64, linux_arm64, darwin_amd64, darwin_arm64, windows_amd64]

archives:
  - formats: [tar.gz]
    format_overrides:
      - {goos: windows, formats: [zip]}
    files:
      - LICENSE
      - README.md
      - {src: out/release/completions, dst: completions}
      - {src: out/release/licenses, dst: licenses}
      - {src: out/release/man1, dst: man/man1}

checksum:
  name_template: checksums.txt
