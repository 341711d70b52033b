// Package socket makes the reads and writes of a TCP connection cheaper, and its recovery from lost
// packets faster.
//
// Package net tells the scheduler of each system call, although its sockets never block. That wakes
// the runtime's monitor thread. If the kernel then runs the receiver first, the monitor also starts
// another thread in the sender's place. [Wrap] makes the calls without telling the scheduler, and
// still waits in the network poller.
package socket
