'use strict';
/* Keeps what the reader has done in each lesson, level, incident and own cluster, for as long as the browser's tab lives. */
/* exported Shelf */

const SHELF = 'ringleader.shelf';
/** The shelf keeps the last opened work of each place, and so many other works. */
const SUPERSEDED_MAX = 200;

/**
 * A work is one attempt: { id, kind, name, lines, at }. The lines from "at" on were undone. A work may also have the fields
 * difference and stepsToBeat. The last opened work of a place may have a session, which is not stored.
 */
class Shelf {
  /** @param storage returns the storage that outlasts a reload. Some browsers throw instead; then only the address outlasts it */
  constructor(storage) {
    this.storage = storage;
    this.works = []; // the last opened work is last
    this.help = { hints: {}, revealed: {} }; // see Levels
    try {
      Object.assign(this, JSON.parse(storage()?.getItem(SHELF) ?? '{}'));
    } catch {
      // see above
    }
  }

  /** Notes that the reader has opened the work. A new work gets its id. */
  put(work) {
    work.id ??= Math.random().toString(36).slice(2);
    this.works = [...this.works.filter((each) => each !== work), work];
    const superseded = this.works.filter((each) => each !== this.find(each.kind, each.name));
    superseded.forEach((each) => delete each.session);
    const evicted = superseded.slice(0, -SUPERSEDED_MAX);
    this.works = this.works.filter((each) => !evicted.includes(each));
  }

  /** Returns the last opened work of this place; with an id, only the work with that id. */
  find(kind, name, id) {
    return this.works.findLast((work) => work.kind === kind && work.name === name && (!id || work.id === id));
  }

  save() {
    try {
      this.storage()?.setItem(SHELF, JSON.stringify({ works: this.works.map((work) => ({ ...work, session: undefined })), help: this.help }));
    } catch {
      // see above
    }
  }
}
