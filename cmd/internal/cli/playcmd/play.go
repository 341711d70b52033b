package playcmd

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/playground"
)

// Command returns "viewstamp play".
func Command(env *cli.Env) *cobra.Command {
	command := &cobra.Command{
		Use:   "play [--port N]",
		Short: "watch the protocol in a browser, and break it by hand",
		Long: cli.LongWithStatus(
			`Serve the playground on 127.0.0.1 until Ctrl-C. It runs three or five replicas of the
production protocol code. Follow a lesson, or send requests, lose messages, cut links and
crash replicas yourself. It needs no network.

Without --port, a free port is chosen if the default is taken.`,
			"Exit status: 0 stopped by a signal; 1 the server failed; 2 wrong usage.",
			"viewstamp play",
			"viewstamp play --port 9000"),
		Args: cli.None,
	}
	port := command.Flags().Uint16("port", 7370, "port to listen on; 0 chooses a free one")
	command.RunE = func(command *cobra.Command, _ []string) error {
		handler, err := playground.Handler()
		if err != nil {
			return env.Fail(err)
		}
		listener, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", *port))
		if err != nil && !command.Flags().Changed("port") {
			listener, err = net.Listen("tcp", "127.0.0.1:0")
		}
		if err != nil {
			return env.Fail(fmt.Errorf("%w; choose another --port, or 0 for a free one", err))
		}
		server := &http.Server{Handler: handler, ReadTimeout: time.Minute}
		defer context.AfterFunc(command.Context(), func() { _ = server.Close() })()
		fmt.Fprintf(env.Stdout, "The playground is at http://%s/ (Ctrl-C stops it).\n", listener.Addr())
		if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
			return env.Fail(err)
		}
		return nil
	}
	return command
}
