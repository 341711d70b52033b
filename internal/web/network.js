// Draws the replicas on a ring around the client, with the messages in flight on their links.
import { svg } from "./dom.js";
import { isCut, isDeaf, letter, nameOf, roleOf, subjectOf } from "./session.js";

/** @typedef {import("./session.js").Frame} Frame */
/** @typedef {import("./session.js").Message} Message */
/** @typedef {{x: number, y: number}} Point */
/** @typedef {Point & {w: number, h: number}} Box a centre and a size */
/** @typedef {Box & {label: string}} Place */

const RADIUS = 37,
  PILL = 22;

/** What a short label has for each part of a seal. @type {Record<string, string>} */
const SEAL_SIGNS = { question: "?", answer: "!", sealed: "✓" };

/** The place of a replica, or of the client (-1). @type {(r: number, n: number) => Point} */
function placeOf(r, n) {
  const [ring, y] = n === 3 ? [204, 248] : [186, 228],
    angle = (2 * Math.PI * r) / n;
  return r < 0 ? { x: 220, y } : { x: 220 + ring * Math.sin(angle), y: y - ring * Math.cos(angle) };
}

/** The point at share t of the way, moved to the right. @type {(a: Point, b: Point, t: number, side?: number) => Point} */
function along(a, b, t, side = 0) {
  const dx = b.x - a.x,
    dy = b.y - a.y,
    length = Math.hypot(dx, dy);
  return { x: a.x + dx * t - (side * dy) / length, y: a.y + dy * t + (side * dx) / length };
}

/** @type {(a: Point, b: Point) => number} */
const degrees = (a, b) => (Math.atan2(b.y - a.y, b.x - a.x) * 180) / Math.PI;
/** @type {(p: Point) => string} */
const moveTo = (p) => `translate(${p.x}px,${p.y}px)`;
/** @type {(p: Point) => SVGElement} */
const cross = (p) =>
  svg("path", { class: "cross", d: `M${p.x - 8} ${p.y - 8}l16 16m0 -16l-16 16` });
/** @type {(m: Message) => string} */
const labelOf = (m) =>
  nameOf(m.kind) + (m.op > 0 || m.kind === "commit" ? ` ${m.op}` : m.seal ? ` ${m.seal}` : "");
/** @type {(kind: string) => string} */
const shortName = (kind) =>
  ({ prepare_ok: "OK", request_prepares: "Req", repair_prepare: "Rep" })[kind] ??
  nameOf(kind).replace(/[a-z]/g, "");
/** @type {(m: Message) => string} */
const shortLabelOf = (m) =>
  m.seal ? shortName(m.kind) + SEAL_SIGNS[m.seal] : labelOf(m).replace(/^\w+ ?/, shortName(m.kind));

/**
 * Finds a free place on a message's link. Five replicas leave space only for short labels.
 * @type {(m: Message, n: number, taken: Box[]) => Place | undefined}
 */
function freePlace(m, n, taken) {
  const a = placeOf(m.from, n),
    b = placeOf(m.to, n);
  for (const label of n === 3 ? [labelOf(m), shortLabelOf(m)] : [shortLabelOf(m)]) {
    const w = label.length * 7 + 28;
    for (let i = 0; i < 26; i++) {
      const t = 0.5 + (i % 2 ? -1 : 1) * Math.ceil((i % 13) / 2) * 0.045;
      const box = { ...along(a, b, t, i < 13 ? 0 : PILL + 2), w, h: PILL, label };
      const fits =
        box.x > w / 2 &&
        box.x < 440 - w / 2 &&
        taken.every(
          (o) =>
            Math.abs(o.x - box.x) > (o.w + w) / 2 + 1 ||
            Math.abs(o.y - box.y) > (o.h + PILL) / 2 + 1,
        );
      if (fits) return box;
    }
  }
  return undefined;
}

/** @type {(m: Message, n: number, box: Place) => SVGElement} */
function pill(m, n, box) {
  const left = -box.w / 2,
    angle = degrees(placeOf(m.from, n), placeOf(m.to, n));
  const e = svg(
    "g",
    { class: `pill ${m.kind}`, "data-message": m.id },
    svg("title", {}, `${nameOf(m.kind)}, ${subjectOf(m)}, from r${m.from} to r${m.to}`),
    svg("rect", { x: left, y: -PILL / 2, width: box.w, height: PILL, rx: PILL / 2 }),
    svg("path", {
      d: "M6 0L-5 -5L-2 0L-5 5z",
      transform: `translate(${left + 11}) rotate(${angle})`,
    }),
    svg("text", { x: 8, y: 4 }, box.label),
  );
  e.style.transform = moveTo(box);
  return e;
}

/** The arrow of the message that this step delivered or lost. @type {(from: number, to: number, n: number, lost: boolean) => SVGElement} */
function arrow(from, to, n, lost) {
  const a = placeOf(from, n),
    b = placeOf(to, n),
    length = Math.hypot(b.x - a.x, b.y - a.y);
  const end = along(a, b, 1 - ((to < 0 ? 26 : RADIUS) + (lost ? 26 : 8)) / length);
  return svg(
    "g",
    { class: lost ? "arrow lost" : "arrow" },
    svg("line", { x1: a.x, y1: a.y, x2: end.x, y2: end.y }),
    lost
      ? cross(end)
      : svg("path", {
          d: "M5 0L-9 -7L-9 7z",
          transform: `translate(${end.x} ${end.y}) rotate(${degrees(a, b)})`,
        }),
  );
}

/** @type {(f: Frame) => SVGElement[]} */
function links(f) {
  const n = f.replicas.length;
  return f.replicas.flatMap((_, j) =>
    f.replicas.slice(0, j).map((_, i) => {
      const a = placeOf(i, n),
        b = placeOf(j, n),
        cut = isCut(f, i, j);
      const ends = { x1: a.x, y1: a.y, x2: b.x, y2: b.y },
        verb = cut ? "mend" : "cut";
      // A link to a deaf replica has a cross at that replica's end.
      const losses = cut ? [0.5] : [...(isDeaf(f, i) ? [0.2] : []), ...(isDeaf(f, j) ? [0.8] : [])];
      return svg(
        "g",
        { class: losses.length > 0 ? "wire cut" : "wire", "data-command": `${verb} r${i} r${j}` },
        svg("title", {}, `Click to ${verb} this link`),
        svg("line", { ...ends, class: "target" }),
        svg("line", ends),
        ...losses.map((share) => cross(along(a, b, share))),
      );
    }),
  );
}

/** @type {(f: Frame, r: number) => SVGElement} */
function node(f, r) {
  const { x, y } = placeOf(r, f.replicas.length),
    role = roleOf(f, r);
  return svg(
    "g",
    { class: `node ${role.replace(" ", "-")}`, transform: `translate(${x} ${y})` },
    svg("circle", { r: RADIUS }),
    svg("text", { class: "name", y: -9 }, `r${r}`),
    svg("text", { y: 6 }, role === "backup" && isDeaf(f, r) ? "deaf" : role),
    svg("text", { y: 20 }, role === "down" || role === "stopped" ? "" : `view ${f.replicas[r].view}`),
  );
}

/** Where the messages of the frame on display are. @type {Map<number, Place>} */
let places = new Map();

/**
 * @param {Element} picture
 * @param {Frame} f
 * @param {number} milliseconds how long messages move; 0 unless f follows the frame on display
 * @returns {string} the key to the short labels, and the number of messages that found no place
 */
export function drawNetwork(picture, f, milliseconds) {
  const n = f.replicas.length,
    m = f.message,
    centre = placeOf(-1, n),
    old = places;
  const taken = f.replicas.map((_, r) => ({
    ...placeOf(r, n),
    w: 2 * RADIUS - 6,
    h: 2 * RADIUS - 6,
  }));
  taken.push({ ...centre, w: 56, h: 28 });
  const parts = links(f),
    captions = [];
  const lost = !!m && (f.kind !== "receive" || !f.replicas[m.to].up);
  if (m) {
    parts.push(
      arrow(m.from, m.to, n, lost),
      svg("text", { class: `caption corner${lost ? " lost" : ""}`, x: 0, y: 14 }, labelOf(m)),
      svg(
        "text",
        { class: "corner hint", x: 0, y: 30 },
        `${lost ? "did not reach" : "reached"} r${m.to}`,
      ),
    );
  }
  if (f.kind === "request") {
    parts.push(arrow(-1, f.replica, n, !f.replicas[f.replica].up));
    captions.push(`Request ${letter(f.requests.length)}`);
  }
  for (const reply of f.replies?.slice(0, 1) ?? []) {
    parts.push(arrow(reply.from, -1, n, false));
    captions.push(reply.op > 0 ? `Reply to ${letter(reply.id)}` : "refused");
  }
  if (captions.length > 0) {
    const y = centre.y + (n === 5 && (f.replica === 2 || f.replica === 3) ? -28 : 40);
    parts.push(svg("text", { class: "caption", x: centre.x, y }, captions.join(": ")));
    taken.push({ x: centre.x, y: y - 4, w: 90, h: 16 });
  }
  parts.push(
    ...f.replicas.map((_, r) => node(f, r)),
    svg(
      "g",
      { class: "node client", transform: `translate(${centre.x} ${centre.y})` },
      svg("rect", { x: -28, y: -14, width: 56, height: 28, rx: 7 }),
      svg("text", { y: 4 }, "client"),
    ),
  );
  const stays = (/** @type {Message} */ p) => (milliseconds > 0 ? old.get(p.id) : undefined);
  taken.push(...f.flight.flatMap((p) => stays(p) ?? []));
  places = new Map();
  const timing = { duration: milliseconds, easing: "ease-in-out" };
  for (const p of f.flight) {
    const box = stays(p) ?? freePlace(p, n, taken);
    if (!box) continue;
    const e = pill(p, n, box);
    places.set(p.id, box);
    taken.push(box);
    parts.push(e);
    if (!stays(p))
      e.animate([{ transform: moveTo(placeOf(p.from, n)), opacity: 0, offset: 0 }], timing);
  }
  const start = m && stays(m);
  if (m && start) {
    const e = pill(m, n, start);
    e.classList.add("gone");
    parts.push(e);
    e.animate(
      [{ opacity: 1 }, { transform: moveTo(lost ? start : placeOf(m.to, n)), opacity: 0 }],
      timing,
    );
  }
  picture.replaceChildren(...parts);
  const short = f.flight.filter((p) => places.get(p.id)?.label === shortLabelOf(p)),
    hidden = f.flight.length - places.size;
  return [
    ...new Set(
      short.map((p) =>
        p.seal ? `${shortLabelOf(p)}: ${labelOf(p)}` : `${shortName(p.kind)}: ${nameOf(p.kind)}`,
      ),
    ),
    ...(hidden > 0 ? [`${hidden} more in the list of messages`] : []),
  ].join(" · ");
}
