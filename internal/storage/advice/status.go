package advice

// AskStatus ends the message of a node that cannot tell the remedy, because that depends on the
// directories of the other nodes. The library, which has no such command, removes it.
const AskStatus = "; 'viewstamp status' with all nodes names the next step"
