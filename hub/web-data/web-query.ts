/** Converts the web UI's filters to the query that clients use. */
import { toEntryType } from '../../core/entry/entry-kind';
import type { WebQuery } from '../../core/protocol/web-api';
import type { EntryQuery } from '../../core/view/entry-query';

/** The days are in UTC, like those of the overview's chart, which links to them. */
export const toEntryQuery = ({ kind, type = kind && toEntryType(kind), project, from, to }: WebQuery): EntryQuery => ({
  types: type && [type],
  kind,
  project,
  since: from === undefined ? undefined : new Date(`${from}T00:00:00.000Z`),
  until: to === undefined ? undefined : new Date(`${to}T23:59:59.999Z`),
});

/** A list also counts the matches for other kinds and projects than the selected ones. */
export const withAnyKind = (query: EntryQuery): EntryQuery => ({ ...query, types: undefined, kind: undefined });
export const withAnyProject = (query: EntryQuery): EntryQuery => ({ ...query, project: undefined });
