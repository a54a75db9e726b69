'use strict';
/* Moves the focus to a similar control if the focused control vanishes. Otherwise a reader with a keyboard would begin at the top again. */
/* exported FocusKeeper */

const FOCUSABLE = 'button:enabled, a[href], input, select, summary, [tabindex]';
/** The guide itself takes the focus while it has no such button. */
const IN_THE_GUIDE = ['#guide .large', '#guide .hint:not(:has(~ .hint)) [data-work]', '#guide [data-work^=choice]', '#guide'];
const IN_THE_CONTROLS = ['#options button', '#lead', '#play'];
const OPPOSITES = { undo: '#redo', redo: '#undo', shrink: '#enlarge' };

class FocusKeeper {
  constructor() {
    this.last = null;
    this.successors = []; // selectors for the place of the last control, best first
    this.waitsInGuide = false;
    document.addEventListener('focusin', ({ target }) => {
      Object.assign(this, { last: target, successors: successorsOf(target), waitsInGuide: false });
    });
    document.addEventListener('pointerdown', () => { this.last = null; });
  }

  /** Called after the page has changed. An embedded page must not take the focus from the page around it. */
  keep() {
    const isLost = this.last && (this.waitsInGuide || !isUsable(this.last));
    if (isLost && (window.parent === window || document.hasFocus())) {
      const next = this.successors.map((selector) => document.querySelector(selector)).find(isUsable);
      next?.focus({ preventScroll: true });
      this.waitsInGuide = next?.id === 'guide';
    }
  }
}

function successorsOf(control) {
  const { work } = control.dataset;
  if (control.closest('#guide')) {
    return [...(work ? ['[data-work="' + CSS.escape(work) + '"]'] : []), ...IN_THE_GUIDE, ...IN_THE_CONTROLS];
  }
  const near = control.closest('#picture, #menu') ? '#picture [data-node]' : OPPOSITES[control.id];
  return [...(near ? [near] : []), ...IN_THE_CONTROLS, ...IN_THE_GUIDE];
}

function isUsable(control) {
  return Boolean(control?.matches(FOCUSABLE) && control.checkVisibility());
}
