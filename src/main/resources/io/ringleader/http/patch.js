'use strict';
/*
 * Updates a part of the page in place. A browser drops a click if the element is replaced while the button is down. It also
 * drops the focus and the selection with their elements, and a screen reader repeats a banner that is written again.
 */
/* exported patch */

/**
 * Makes the children of the element equal to the wanted elements and texts, and changes only what differs. A child with the
 * attribute data-key continues the old child with the same key. The other children continue the old children in their order.
 */
function patch(parent, wanted) {
  const keyOf = (node) => node.dataset?.key;
  const keyed = new Map([...parent.childNodes].filter(keyOf).map((node) => [keyOf(node), node]));
  const unkeyed = [...parent.childNodes].filter((node) => !keyOf(node)).values();
  const children = wanted.filter((each) => each !== '').map((each) => {
    const fresh = typeof each === 'string' ? document.createTextNode(each) : each;
    const old = keyOf(fresh) ? keyed.get(keyOf(fresh)) : unkeyed.next().value;
    return old?.nodeName === fresh.nodeName ? update(old, fresh) : fresh;
  });
  const kept = new Set(children);
  [...parent.childNodes].filter((node) => !kept.has(node)).forEach((node) => node.remove());
  let next = parent.firstChild;
  for (const child of children) {
    if (child === next) {
      next = next.nextSibling;
    } else {
      parent.insertBefore(child, next);
    }
  }
}

function update(old, fresh) {
  if (old.isEqualNode(fresh)) {
    return old;
  }
  if (old.nodeType === Node.TEXT_NODE) {
    old.data = fresh.data;
    return old;
  }
  old.getAttributeNames().filter((name) => !fresh.hasAttribute(name)).forEach((name) => old.removeAttribute(name));
  [...fresh.attributes].filter(({ name, value }) => old.getAttribute(name) !== value).forEach(({ name, value }) => old.setAttribute(name, value));
  patch(old, [...fresh.childNodes]);
  return old;
}
