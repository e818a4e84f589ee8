/** Indexes that let a query skip the entries' text. */

import { REPLACES_MARKER } from '../../model/fields/markers';
import { ARRIVAL_CONDITION, IMPORT_CONDITION, IMPORT_KEY, RECEIVED_TIME } from './feed-conditions';

/** Matches the versions that may have a `Replaces` field. */
export const CLAIM_CONDITION = `instr(line, '${REPLACES_MARKER}')`;

/**
 * An upgrade keeps these indexes, so give one a new name if its condition or columns change.
 * The hub's file has these indexes too, so a name must not be one that its `INDEX_STATEMENTS` create.
 */
const INDEXES = {
  arrivals: { columns: 'sequence, origin, type', condition: ARRIVAL_CONDITION },
  imports: { columns: `newest, ${IMPORT_KEY}, written, sequence, type, ${RECEIVED_TIME}`, condition: IMPORT_CONDITION },
  drafted: { columns: 'origin', condition: `instr(line, '"draft":')` },
  proposed: { columns: 'origin', condition: `standing = 'proposed'` },
  claims: { columns: 'sequence', condition: CLAIM_CONDITION },
  heirs: { columns: 'sequence', condition: `supersedes is not null and instr(line, '"first":{')` },
} as const;

type PartialIndex = keyof typeof INDEXES;

export const PARTIAL_INDEX_STATEMENTS = Object.entries(INDEXES)
  .map(
    ([name, { columns, condition }]) =>
      `create index if not exists ${name} on entries (${columns}) where ${condition};`,
  )
  .join('\n');

/** Builds the `from` and `where` clauses for the versions in an index. */
export const fromIndex = (name: PartialIndex): string =>
  `from entries indexed by ${name} where ${INDEXES[name].condition}`;

/** Selects the positions of the versions that have a number from their entry's hidden first version. */
export const HEIRS_QUERY = `select sequence ${fromIndex('heirs')} and json_extract(line, '$.first.sequence') = ?`;
