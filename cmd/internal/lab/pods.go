//go:build linux

package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/viewstamp/viewstamp/internal/harness/meshtest"
	"github.com/viewstamp/viewstamp/internal/members"
)

// A kubelet needs a container runtime, so the lab does its work. Each pod runs the manifest's
// command as process 1, under the manifest's user. Its root folder has the image's contents:
// BusyBox, a static server and the start script. The hosts file takes the place of DNS.

const imagePath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// podBroker is the workload of the broker in pods.
type podBroker struct{ broker }

func (w podBroker) build(ctx context.Context, folder, given string) (programs, error) {
	if given != "" {
		return w.broker.build(ctx, folder, given)
	}
	p := programs{Server: filepath.Join(folder, "viewstamp-static")}
	return p, buildServer(ctx, p.Server, "", "CGO_ENABLED=0")
}

// arguments is empty, because a pod's program has the manifest's whole command.
func (podBroker) arguments(*cluster, *node) []string { return nil }

// statefulSet is a cluster whose nodes are pods. The directory of a node is its root folder.
type statefulSet struct {
	*cluster
	*manifest
	// secret has the files of the manifest's Secret, by name.
	secret map[string]string
}

// newStatefulSet makes the secrets, with one certificate for all pods.
func newStatefulSet(c *cluster, m *manifest) statefulSet {
	hosts := []string{strings.Join([]string{"*", m.Spec.ServiceName, podNamespace, "svc"}, ".")}
	for id := range members.NodesMax {
		hosts = append(hosts, hostName(id))
	}
	files, err := meshtest.NewAuthority(filepath.Dir(c.hostsFile()), hosts...)
	c.must(err)
	c.clientTLS, err = files.Config()
	c.must(err)
	secret := map[string]string{"cluster.key": "lab-key\n", "root.password": rootPassword + "\n"}
	for name, file := range map[string]string{
		"authority.crt": files.Authority, "node.crt": files.Certificate, "node.key": files.Key,
	} {
		text, err := os.ReadFile(file)
		c.must(err)
		secret[name] = string(text)
	}
	return statefulSet{c, m, secret}
}

// provision gives a node its image, its secrets and an empty volume.
func (s statefulSet) provision(n *node) {
	inRoot := func(path string) string { return filepath.Join(n.directory, path) }
	busybox, err := exec.LookPath("busybox")
	s.needs("busybox", err)
	s.run("install", "-d", n.directory, inRoot("proc"), inRoot("dev"), inRoot("etc"))
	s.run("install", "-D", busybox, inRoot("bin/busybox"))
	s.needs("a static busybox", s.try("unshare", "--root="+n.directory, "/bin/busybox", "--install",
		"-s", "/bin"))
	s.run("install", "-D", s.Programs.Server, inRoot("usr/local/bin/viewstamp"))
	s.run("install", filepath.Join(deployFolder, "start-pod.sh"), inRoot("usr/local/bin"))
	for _, shared := range []string{"/dev/null", "/etc/hosts"} {
		s.must(os.WriteFile(inRoot(shared), nil, 0o644))
		s.must(syscall.Mount(shared, inRoot(shared), "", syscall.MS_BIND, ""))
	}
	secrets := inRoot(s.mountPath("secrets"))
	s.run("install", "-d", secrets)
	for key, text := range s.secret {
		file := filepath.Join(secrets, key)
		s.must(os.WriteFile(file, []byte(text), s.pod().Volumes[0].Secret.Mode))
		s.must(os.Chown(file, 0, s.pod().Security.VolumeGroup))
	}
	s.run("install", "-d", inRoot("traces"))
	s.must(syscall.Mount(s.traceFolder(), inRoot("traces"), "", syscall.MS_BIND, ""))
	n.alias, n.namespaces = s.podHost(n), syscall.CLONE_NEWPID
	s.replaceVolume(n)
	s.publishNames()
}

// inContainer returns the words that run a command in a pod's root folder. Each such command gets
// new mounts, so a node does not trust its page cache after a crash.
func (s statefulSet) inContainer(n *node, command ...string) []string {
	security := s.pod().Security
	return slices.Concat([]string{"env", "-i", "PATH=" + imagePath}, s.environment(n), []string{
		"unshare", "--mount", "--mount-proc", "--root=" + n.directory,
		fmt.Sprint("--setuid=", security.User), fmt.Sprint("--setgid=", security.Group),
	}, command)
}

func (s statefulSet) volume(n *node) string {
	return filepath.Join(n.directory, s.mountPath("data"))
}

// replaceVolume gives a pod an empty volume, and a new trace.
func (s statefulSet) replaceVolume(n *node) {
	s.newTrace(n)
	command := slices.Concat(s.container().Command, s.container().Args)
	if s.traceOf(n) != "" {
		setting := "VIEWSTAMP_TRACE_FILE=/traces/" + filepath.Base(n.trace)
		command = slices.Concat([]string{"env", setting}, command)
	}
	n.program = s.inContainer(n, command...)
	s.must(os.RemoveAll(s.volume(n)))
	s.run("install", "-d", "--mode=2775", fmt.Sprint("--group=", s.pod().Security.VolumeGroup),
		s.volume(n))
}

func (s statefulSet) isBlank(n *node) bool {
	entries, err := os.ReadDir(s.volume(n))
	s.must(err)
	return len(entries) == 0
}

// addPod provisions the pod with the next ordinal, and does not start it.
func (s statefulSet) addPod() *node {
	n := s.newNode(len(s.nodes), fmt.Sprint("node", len(s.nodes)))
	s.nodes = append(s.nodes, n)
	s.provision(n)
	return n
}

// reschedule starts stopped pods at new addresses.
func (s statefulSet) reschedule(nodes ...*node) {
	for _, n := range nodes {
		s.unplug(n.machine)
		n.machine = s.addMachine()
	}
	s.publishNames()
	s.start(nodes...)
}

func (s statefulSet) passes(n *node, p probe) bool {
	response, err := adminClient.Get("http://" + n.at(s.port(p.Get.Port)) + p.Get.Path)
	if err != nil {
		return false
	}
	_ = response.Body.Close() // Only the status counts.
	return response.StatusCode == http.StatusOK
}

// awaitProbes waits until every pod passes the manifest's probes.
func (s statefulSet) awaitProbes() {
	c := s.container()
	for _, n := range s.nodes {
		for _, p := range []probe{c.Startup, c.Liveness, c.Readiness} {
			s.await(n.name+" passes "+p.Get.Path, func() bool { return s.passes(n, p) })
		}
	}
}
