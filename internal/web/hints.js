// What each defect of free play does, and the steps that show it. Each step is the name of a
// control, or waits for words of the page, so that a test can follow a hint word for word.

/** @type {(words: string) => string} */
const until = (words) => `Step until "${words}"`;

/** Commits request a at r0 and r2 only. */
const COMMIT_WITHOUT_R1 = ["Send request", "Drop Prepare from r0 to r1", until("commits op 1")];

/** @type {Record<string, {defect: string, steps: string[]}>} */
const HINTS = {
  volatile_view: {
    defect: "A restart forgets the view.",
    steps: [
      "Crash r0",
      "Time out r1",
      until("r2 goes on with the view change"),
      "Drop DoViewChange from r2 to r1",
      "Crash r2",
      "Restart r2",
      until("Violation"),
    ],
  },
  no_nonce: {
    defect: "A recovering replica believes any StartView.",
    steps: [
      "Time out r1",
      until("starts view 1"),
      "Duplicate StartView from r1 to r2",
      "Send request",
      "Deliver Prepare from r1 to r2",
      "Crash r2",
      "Restart r2",
      until("Violation"),
    ],
  },
  longest_log: {
    defect: "A merge ignores the log view.",
    steps: [
      "Cut the link between r0 and r1",
      "Cut the link between r0 and r2",
      "Send request",
      "Send request",
      "Time out r1",
      until("adopts the log of view 1"),
      "Send request",
      until("commits op 1"),
      "Crash r1",
      "Mend the link between r0 and r2",
      "Time out r2",
      until("Violation"),
    ],
  },
  nack_faulty: {
    defect: "A replica nacks a body that it has lost.",
    steps: [
      ...COMMIT_WITHOUT_R1,
      "Corrupt r2",
      "Crash r0",
      "Time out r1",
      until("adopts the log of view 1"),
      "Send request",
      until("Violation"),
    ],
  },
  start_hollow: {
    defect: "A new primary starts without the bodies of its log.",
    steps: [
      ...COMMIT_WITHOUT_R1,
      "Crash r0",
      "Time out r1",
      until("chooses the log"),
      "Drop RequestPrepares from r1 to r2",
      until("Core refuses"),
    ],
  },
  narrow_repair: {
    defect: "Repair fetches only committed ops.",
    steps: [
      "Send request",
      "Drop Prepare from r0 to r2",
      "Deliver Prepare from r0 to r1",
      "Crash r0",
      "Time out r1",
      until("Core refuses"),
    ],
  },
  stall_is_pipeline: {
    defect: "A waiting commit walk is taken for a fault.",
    steps: [
      "Slow r2",
      "Send request",
      until("r2 receives a Commit"),
      "Crash r0",
      "Restart r0",
      "Crash r1",
      "Restart r1",
      "Time out r2",
      "Time out r2",
      until("starts view 2"),
      "Time out r2",
      until("Violation"),
    ],
  },
};

/** @type {(mutant: string, replicas: number) => string | undefined} */
export function hintOf(mutant, replicas) {
  if (!Object.hasOwn(HINTS, mutant)) return undefined;
  const { defect, steps } = HINTS[mutant];
  const how =
    replicas === 3 ? `To see it, from step 0: ${steps.join(". ")}.` : "Choose 3 replicas for its steps.";
  return `The defect is on. ${defect} ${how}`;
}
