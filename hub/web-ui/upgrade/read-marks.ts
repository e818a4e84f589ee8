/** Before 0.15.0, a browser had its own read marks: the time of the last item that was read on each entry. */

import type { ForYouList, ForYouRow } from '../../../core/model/protocol/web-api';

const READ_KEY = 'ctx-for-you-read';

/**
 * Deletes the marks, once there is a list to apply them to.
 * @returns a function that tells whether a row was read
 */
export function takeReadMarks(list: ForYouList | null | undefined): (row: ForYouRow) => boolean {
  const times = JSON.parse(localStorage.getItem(READ_KEY) ?? '{}') as Readonly<Record<string, string>>;
  if (list?.incomplete === false) localStorage.removeItem(READ_KEY);
  return ({ key, at }) => at <= (times[key] ?? '');
}
