'use strict';
/* Decides to which node the page listens. Nothing is drawn here. */
/* exported Feed */

/** A stopped process closes no connection, so the page leaves a node that has sent nothing for this long. */
const MUTE_MILLIS = 2000;
/** A new connection gets more time, because the network may be slow. */
const CONNECTING_MILLIS = 4000;
/** The page tries each node at most once in this time. It pauses no longer, because a hidden tab may then wait for a minute. */
const ROUND_MILLIS = 1000;

class Feed {
  /**
   * @param addresses of the nodes, in the order in which the page tries them
   * @param open connects to an address, and returns an EventSource
   * @param onMessage gets each message and its time
   * @param clock returns the time in milliseconds
   */
  constructor(addresses, open, onMessage, clock) {
    Object.assign(this, { addresses, open, onMessage, clock });
    this.position = 0;
    this.source = null;
    this.dueAt = 0; // when to leave the source; without a source, when to connect
    this.roundAt = 0; // when the page last connected to the first address
  }

  /** Called ten times a second. */
  look() {
    if (this.source && this.clock() >= this.dueAt) {
      this.leave();
    }
    if (!this.source && this.clock() >= this.dueAt) {
      this.connect();
    }
  }

  connect() {
    if (this.position === 0) {
      this.roundAt = this.clock();
    }
    this.dueAt = this.clock() + CONNECTING_MILLIS;
    this.source = this.open(this.addresses[this.position] + '/events/all');
    this.source.onerror = () => {
      this.leave();
      this.look(); // the timers of a hidden tab may wait for a minute
    };
    this.source.onmessage = (message) => {
      this.dueAt = this.clock() + MUTE_MILLIS;
      this.onMessage(JSON.parse(message.data), this.clock());
    };
  }

  leave() {
    this.source.close();
    this.source = null;
    this.position = (this.position + 1) % this.addresses.length;
    this.dueAt = this.position === 0 ? this.roundAt + ROUND_MILLIS : this.clock();
  }
}
