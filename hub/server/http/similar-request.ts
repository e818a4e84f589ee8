/** The schemas of a request for similar entries. Clients load its types without zod, which is slow to load. */

import * as z from 'zod';
import { ENTRY_TYPES } from '../../../core/model/entry/entry';
import { ENTRY_KINDS } from '../../../core/model/entry/entry-kind';
import { MAX_SEMANTIC_QUERY_LENGTH } from '../../../core/model/protocol/semantic-search';

export const SIMILAR_FILTER = z.object({
  types: z.array(z.enum(ENTRY_TYPES)).optional(),
  kind: z.enum(ENTRY_KINDS).optional(),
  origins: z.array(z.string()).optional(),
  since: z.iso.date().optional(),
  until: z.iso.date().optional(),
});

export const SIMILAR_REQUEST = z.object({
  query: z.string().min(1).max(MAX_SEMANTIC_QUERY_LENGTH),
  ...SIMILAR_FILTER.shape,
});
