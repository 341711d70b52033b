package cli

import "context"

// Afterwards does work that follows the verdict. If the work says what it is busy with, a terminal
// shows that until the work ends.
func (r *Report) Afterwards(ctx context.Context, work func(context.Context, func(what string))) {
	bar := NewProgress(r.env.Stderr)
	work(ctx, func(what string) { bar.Show(what, 0, -1) })
	bar.Clear()
}
