/** Converts the web UI's filters to the query that clients use. */

import { toEntryType } from '../../core/model/entry/entry-kind';
import type { WebQuery } from '../../core/model/protocol/web-api';
import type { EntryQuery } from '../../core/reading/view/entry-query';

/** A program may send a day that doesn't exist, such as `9999-99-99` for an open end. It means the nearest one. */
function toTime(text: string, time: string): Date {
  const [year = '', month, day] = text.split('-');
  const date = new Date(`${year}-01-01T${time}Z`);
  // Day 0 is the last day of the month before.
  date.setUTCMonth(Math.min(Math.max(Number(month), 1), 12), 0);
  date.setUTCDate(Math.min(Math.max(Number(day), 1), date.getUTCDate()));
  return date;
}

/** The days are in UTC, like those of the overview's chart, which links to them. */
export const toEntryQuery = ({ kind, type = kind && toEntryType(kind), project, from, to }: WebQuery): EntryQuery => ({
  types: type && [type],
  kind,
  project,
  since: from === undefined ? undefined : toTime(from, '00:00:00.000'),
  until: to === undefined ? undefined : toTime(to, '23:59:59.999'),
});

/** A list also counts the matches for other kinds and projects than the selected ones. */
export const withAnyKind = (query: EntryQuery): EntryQuery => ({ ...query, types: undefined, kind: undefined });
export const withAnyProject = (query: EntryQuery): EntryQuery => ({ ...query, project: undefined });
