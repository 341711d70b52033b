// Keeps each session in its own entry of the browser's history. A session is written only into the
// entry that it came from, so that no other one is overwritten.

/** @typedef {{id: number, hash: string, isNew: boolean}} Entry isNew: a link has just made it */

/** Browsers limit how often an address may change. */
const PAUSE = 400;
/** The latest address of each entry, which the entry itself may lack. @type {Map<number, string>} */
const latest = new Map();
/** The entry of the session on display, if it has one. @type {number | undefined} */
let own;
let timer = 0;

export const ownEntry = () => own;

/** Writes the latest address of the session, unless the user has gone to another entry. */
export function writeAddress() {
  if (own !== undefined && history.state?.id === own)
    history.replaceState({ id: own }, "", latest.get(own));
}

/** Gives the session a new entry. Back then returns to the present one. @type {(hash: string) => void} */
export function beginEntry(hash) {
  writeAddress();
  own = Math.random();
  latest.set(own, hash);
  history.pushState({ id: own }, "", hash);
}

/** Notes the address of the session. @type {(hash: string) => void} */
export function recordAddress(hash) {
  if (own === undefined) return beginEntry(hash);
  latest.set(own, hash);
  if (timer) return;
  writeAddress();
  timer = setTimeout(() => {
    timer = 0;
    const newest = own === undefined ? undefined : latest.get(own);
    if (newest && newest !== hash) recordAddress(newest);
  }, PAUSE);
}

/** The entry that the browser is at. @type {() => Entry} */
export function presentEntry() {
  const isNew = history.state?.id === undefined;
  if (isNew) history.replaceState({ id: Math.random() }, "");
  const { id } = history.state;
  return { id, hash: latest.get(id) ?? location.hash, isNew };
}

/**
 * Says which entry the session has from now on. Without one, its next change begins a new entry.
 * @type {(entry: Entry | undefined, hash?: string) => void}
 */
export function takeEntry(entry, hash = "") {
  own = entry?.id;
  if (own !== undefined) latest.set(own, hash);
  writeAddress();
}

/** Ends the wait of leaveEntry. @type {(() => void) | undefined} */
let onReturn;

/** Reports each entry to which the user goes. @type {(open: (entry: Entry) => void) => void} */
export function onTravel(open) {
  window.addEventListener("popstate", () => {
    const isOwnReturn = onReturn && history.state?.id === own;
    onReturn?.();
    onReturn = undefined;
    if (!isOwnReturn) open(presentEntry());
  });
}

/**
 * Goes back from the entry that a refused link has just made, to that of the session. It reports
 * whether it has done so.
 * @type {(entry: Entry) => Promise<boolean>}
 */
export async function leaveEntry(entry) {
  if (!entry.isNew || own === undefined || history.state?.id !== entry.id) return false;
  await new Promise((resolve) => {
    onReturn = () => resolve(undefined);
    history.back();
  });
  writeAddress();
  return true;
}
