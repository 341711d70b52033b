// Package topicconfig has the options of a topic: their values, defaults and spellings. The
// broker's metadata applies them, and the client explains with them why a request was refused.
package topicconfig
