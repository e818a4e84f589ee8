/** Works through a list of repositories a few at a time, and counts them for the command that waits. */

import { Slots } from '../slots';

const CONCURRENCY = 4;

export class Progress {
  done = 0;
  total = 0;

  map<Item, Result>(items: readonly Item[], work: (item: Item) => Promise<Result>): Promise<Result[]> {
    const slots = new Slots(CONCURRENCY);
    this.done = 0;
    this.total = items.length;
    return Promise.all(items.map((item) => slots.run(() => work(item)).finally(() => this.done++)));
  }
}
