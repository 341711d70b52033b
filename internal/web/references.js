// Links to rules, TLA+ and Go. The page carries the passages, so the links work offline.
import { byId, dataOf, html } from "./dom.js";

/** @typedef {{kind: string, name: string, path: string, line: number, text: string}} Passage */
/** @typedef {Record<string, Passage[]>} References */

/** @type {(references: References, topic: string) => Passage[]} */
const passagesOf = (references, topic) =>
  Object.hasOwn(references, topic) ? references[topic] : [];

/** @type {(references: References, topic: string) => HTMLElement[]} */
export const linksOf = (references, topic) =>
  passagesOf(references, topic).flatMap((p, i, all) => [
    ...(all[i - 1]?.kind === p.kind ? [] : [html("span", { class: "kind" }, p.kind)]),
    html(
      "button",
      { type: "button", class: "link", "data-passage": `${topic} ${i}`, title: p.path },
      p.name,
    ),
  ]);

/** Opens the page's dialog. @type {(title: string, ...content: Node[]) => void} */
export function openDialog(title, ...content) {
  byId("dialog-title").textContent = title;
  byId("dialog-body").replaceChildren(...content);
  /** @type {HTMLDialogElement} */ (byId("dialog")).showModal();
}

/** Makes the links of linksOf open their passages. @type {(references: References) => void} */
export function followLinks(references) {
  document.addEventListener("click", (event) => {
    const [topic, i] = dataOf(event, "passage")?.split(" ") ?? [];
    if (!topic) return;
    const p = passagesOf(references, topic)[Number(i)];
    const place = html("p", { class: "hint" }, `${p.path}, line ${p.line}`);
    if (p.kind === "Rule") {
      const [title, ...rest] = p.text.replace(/\[(.*?)\]\(.*?\)|[`*]|^## /g, "$1").split("\n\n");
      openDialog(title, ...rest.map((text) => html("p", {}, text)), place);
    } else {
      openDialog(
        `${p.name} (${p.kind})`,
        html(
          "pre",
          { tabindex: 0 },
          ...p.text
            .split("\n")
            .map((l) => html("span", { class: /^\s*(\/\/|\\\*)/.test(l) && "hint" }, `${l}\n`)),
        ),
        place,
      );
    }
  });
}
