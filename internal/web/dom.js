// Builds and updates elements. Strings always become text nodes, so no input is parsed as markup.

/** @typedef {Record<string, string | number | boolean | undefined>} Attributes */

/**
 * @template {Element} E
 * @param {E} e
 * @param {Attributes} attributes false and undefined are left out
 * @param {(Node | string)[]} children
 * @returns {E}
 */
function fill(e, attributes, children) {
  for (const [key, value] of Object.entries(attributes)) {
    if (value !== false && value !== undefined)
      e.setAttribute(key, value === true ? "" : `${value}`);
  }
  e.append(...children);
  return e;
}

/** @type {(name: string, attributes: Attributes, ...children: (Node | string)[]) => HTMLElement} */
export const html = (name, attributes, ...children) =>
  fill(document.createElement(name), attributes, children);

/** @type {(name: string, attributes: Attributes, ...children: (Node | string)[]) => SVGElement} */
export const svg = (name, attributes, ...children) =>
  fill(document.createElementNS("http://www.w3.org/2000/svg", name), attributes, children);

/** @type {(id: string) => HTMLElement} */
export const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** An input, or a select, of which only value is used. @type {(id: string) => HTMLInputElement} */
export const control = (id) => /** @type {HTMLInputElement} */ (byId(id));

/**
 * The data attribute of the event's target or of its nearest ancestor that has one.
 * @type {(event: Event, name: string) => string | undefined}
 */
export const dataOf = (event, name) =>
  event.target instanceof Element
    ? (event.target.closest(`[data-${name}]`)?.getAttribute(`data-${name}`) ?? undefined)
    : undefined;

/**
 * Gives parent these children. It keeps the existing elements where it can, so that the keyboard's
 * focus and a click in progress survive.
 * @param {Element} parent
 * @param {Node[]} children
 */
export function update(parent, children) {
  const old = [...parent.childNodes];
  children.forEach((next, i) => {
    const now = old[i];
    if (!now) {
      parent.append(next);
    } else if (now instanceof Element && next instanceof Element && now.tagName === next.tagName) {
      for (const name of now.getAttributeNames()) {
        if (!next.hasAttribute(name)) now.removeAttribute(name);
      }
      for (const { name, value } of next.attributes) now.setAttribute(name, value);
      update(now, [...next.childNodes]);
    } else if (!now.isEqualNode(next)) {
      now.replaceWith(next);
    }
  });
  for (const extra of old.slice(children.length)) extra.remove();
}
