//go:build linux

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

const sourceTree = "../../.."

func TestTheNetworkPolicyClosesOnlyTheAdminPort(t *testing.T) {
	t.Parallel()
	name := filepath.Join(sourceTree, deployFolder, "viewstamp.yaml")
	m, err := readManifest(name)
	require.NoError(t, err)
	text, err := os.ReadFile(name)
	require.NoError(t, err)
	isOpenToAll := map[int]bool{}
	for part := range strings.SplitSeq(string(text), "\n---\n") {
		var document struct {
			Spec struct {
				Ingress []struct {
					From  []any
					Ports []struct{ Port int }
				}
			}
		}
		require.NoError(t, yaml.Unmarshal([]byte(part), &document))
		for _, rule := range document.Spec.Ingress {
			require.NotEmpty(t, rule.Ports, "such a rule opens all ports")
			for _, p := range rule.Ports {
				isOpenToAll[p.Port] = isOpenToAll[p.Port] || len(rule.From) == 0
			}
		}
	}
	assert.Equal(t, map[int]bool{m.port("mesh"): true, m.port("client"): true, m.port("admin"): false},
		isOpenToAll)
}

func TestTheGuideHasTheBlocksThatTheLabRuns(t *testing.T) {
	t.Parallel()
	for s, count := range map[section]int{
		installSection: 1, scaleSection: 1, moveSection: 3, renewSection: 2,
	} {
		blocks, err := s.readBlocks(sourceTree, labFence)
		require.NoError(t, err)
		assert.Len(t, blocks, count, s.heading)
	}
	signing, err := setUpSection.readBlocks(sourceTree, "console needs=openssl")
	require.NoError(t, err)
	assert.Len(t, signing, 1)
}
