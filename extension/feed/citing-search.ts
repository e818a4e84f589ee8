/** Keeps the files that cite a page's record, because a search of a large repository is too slow for every redraw. */
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { Catalog } from '../../core/client/catalog/catalog';
import { type CitingFiles, findCitingFiles } from '../../core/client/catalog/citing-files';
import { getErrorMessage } from '../../core/base/errors';
import type { EntryView } from '../../core/view/entry-view';

/** A page waits this long for the search, so that it usually appears in one piece. */
const WAIT_MS = 300;

export class CitingSearch {
  /** Counts the changes to the files, and those that the last search has seen. */
  private changeCount = 1;
  private searchedCount = 0;
  private isRunning = false;
  private result: CitingFiles = { files: [] };

  /** @param redraw is called when a search has a new result, or is already out of date */
  constructor(private readonly redraw: () => void) {}

  /** Makes the next draw search again. */
  invalidate(): void {
    this.changeCount++;
  }

  /** @returns the last result, if the search takes longer than a page should wait */
  async find(catalog: Catalog, record: EntryView): Promise<CitingFiles> {
    if (this.isStale() && !this.isRunning) await Promise.race([this.search(catalog, record), delay(WAIT_MS)]);
    return this.result;
  }

  private isStale(): boolean {
    return this.searchedCount < this.changeCount;
  }

  private async search(catalog: Catalog, record: EntryView): Promise<void> {
    [this.searchedCount, this.isRunning] = [this.changeCount, true];
    const lastResult = this.result;
    this.result = await findCitingFiles(catalog, record).catch((error: unknown) => ({
      files: [],
      problem: getErrorMessage(error),
    }));
    this.isRunning = false;
    if (this.isStale() || !isDeepStrictEqual(this.result, lastResult)) this.redraw();
  }
}
