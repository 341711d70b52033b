//go:build unix

package docs

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// kubelet stands in for the scheduler and the only node of a cluster, because a real kubelet
// needs a container runtime. It runs each pod of a Job as a local process, and serves its log.
// Other pods stay pending. So do those that mount a claim, because their commands would act on this
// machine's own folders.
type kubelet struct {
	dir string // It has a file with the log of each pod.
	env []string
}

type pod struct {
	Metadata struct {
		Name        string
		Annotations map[string]string
	}
	Spec struct {
		Containers []struct {
			Command, Args []string
			Env           []struct{ Name, Value string }
		}
		Volumes []volume
	}
}

type volume struct{ PersistentVolumeClaim *struct{} }

func (v volume) isClaim() bool { return v.PersistentVolumeClaim != nil }

// kubernetesShell uses the API server and the controllers that
// examples/shards/test-kubernetes.sh has started on loopback.
func kubernetesShell(t *testing.T) *shell {
	t.Helper()
	require.Equal(t, "viewstamp-test", outputOf(t, "kubectl", "config", "current-context"),
		"this is not the test's own cluster: run make test-kubernetes")
	k := kubelet{dir: t.TempDir(), env: environment(t)}
	routes := http.NewServeMux()
	routes.HandleFunc("/containerLogs/default/{pod}/", func(w http.ResponseWriter, r *http.Request) {
		http.ServeFileFS(w, r, os.DirFS(k.dir), r.PathValue("pod"))
	})
	server := httptest.NewTLSServer(routes)
	t.Cleanup(server.Close)
	_, port, err := net.SplitHostPort(server.Listener.Addr().String())
	require.NoError(t, err)
	_, err = kubectl(t.Context(), `{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "local"},
		"status": {"addresses": [{"type": "InternalIP", "address": "127.0.0.1"}],
		"daemonEndpoints": {"kubeletEndpoint": {"Port": `+port+`}}}}`, "create", "--filename=-")
	require.NoError(t, err)
	t.Cleanup(func() { // The next page has another port.
		_, err := kubectl(context.WithoutCancel(t.Context()), "", "delete", "node", "local")
		assert.NoError(t, err)
	})

	done := make(chan struct{})
	t.Cleanup(func() { <-done })
	go func() {
		defer close(done)
		poll := time.NewTicker(time.Second) //nolint:forbidigo // It polls a real server.
		defer poll.Stop()
		for range poll.C {
			err := k.runPending(t.Context())
			if t.Context().Err() != nil || !assert.NoError(t, err) {
				return
			}
		}
	}()
	return startShell(t, checkout(t), k.env, pageLimit)
}

func (k kubelet) runPending(ctx context.Context) error {
	text, err := kubectl(ctx, "", "get", "pods", "--selector=job-name",
		"--field-selector=status.phase=Pending", "-ojson")
	if err != nil {
		return err
	}
	var pending struct{ Items []pod }
	if err := json.Unmarshal(text, &pending); err != nil {
		return err
	}
	for _, p := range pending.Items {
		if slices.ContainsFunc(p.Spec.Volumes, volume.isClaim) {
			continue
		}
		if err := k.run(ctx, p); err != nil {
			return err
		}
	}
	return nil
}

func (k kubelet) run(ctx context.Context, p pod) error {
	name, container := p.Metadata.Name, p.Spec.Containers[0]
	_, err := kubectl(ctx, `{"apiVersion": "v1", "kind": "Binding", "metadata": {"name": "`+name+
		`"}, "target": {"kind": "Node", "name": "local"}}`, "create", "--filename=-")
	if err != nil {
		return err
	}
	words := slices.Concat(container.Command, container.Args)
	for i := range words { // A real kubelet mounts this file into the container.
		words[i] = strings.ReplaceAll(words[i], "/dev/termination-log", name+".termination")
	}
	process := exec.CommandContext(ctx, words[0], words[1:]...)
	process.Dir, process.Env = k.dir, slices.Clone(k.env)
	for _, e := range container.Env {
		if e.Name == "JOB_COMPLETION_INDEX" { // The Job controller adds it as a reference.
			e.Value = p.Metadata.Annotations["batch.kubernetes.io/job-completion-index"]
		}
		process.Env = append(process.Env, e.Name+"="+e.Value)
	}
	phase := "Succeeded"
	log, err := process.CombinedOutput()
	if err != nil {
		phase = "Failed"
	}
	if err := os.WriteFile(filepath.Join(k.dir, name), log, 0o600); err != nil {
		return err
	}
	_, err = kubectl(ctx, "", "patch", "pod", name, "--subresource=status",
		`--patch={"status": {"phase": "`+phase+`"}}`)
	return err
}

func kubectl(ctx context.Context, input string, args ...string) ([]byte, error) {
	var complaints strings.Builder
	process := exec.CommandContext(ctx, "kubectl", args...)
	process.Stdin, process.Stderr = strings.NewReader(input), &complaints
	output, err := process.Output()
	if err != nil {
		return nil, fmt.Errorf("kubectl %v: %w: %s", args, err, complaints.String())
	}
	return output, nil
}
