/** What the tools are called and take with which agents search and read, from `ctx mcp` and from a hub. Pure. */
import * as z from 'zod';
import { ENTRY_TYPES } from '../entry/entry';

export const READ_ONLY = { readOnlyHint: true, openWorldHint: false };

const SEARCH_HELP = `Search what this project and the other projects of the team have decided and learned: decisions with their reasons, \
learnings from things that went wrong, conventions, tasks. Call it before you choose a design, a library, a name, a format or an API style, \
and whenever something behaves unexpectedly: another project may have solved it.

Put many words into the query: the terms of the task, synonyms, and the names of technologies ("date time timestamp timezone UTC ISO 8601"). \
Any of them may match, and rare ones count most. Text in "double quotes" must occur as written.`;

export const SEARCH_TOOL = { title: 'Search team knowledge', description: SEARCH_HELP, annotations: READ_ONLY };
export const SEARCH_INPUT = {
  query: z.string().min(1).max(1_000).describe('search words, as many as are relevant'),
  type: z.enum(ENTRY_TYPES).optional().describe('only entries of this type'),
  project: z.string().max(100).optional().describe('only entries that came from this project'),
  since: z.iso.date().optional().describe('only entries since this date, YYYY-MM-DD'),
  limit: z.int().min(1).max(50).default(8).describe('maximum number of entries'),
};

export const READ_TOOL = {
  title: 'Read team entries',
  description:
    'Read entries in full, by the ids that the other tools return, or by number. Name the source when you follow one.',
  annotations: READ_ONLY,
};
export const READ_INPUT = { ids: z.array(z.string().min(1).max(200)).min(1).max(20) };

/** Without `$schema`, because VS Code 1.103 loads that from the web, and omits the tool if it cannot. */
export function toInputSchema<Shape extends z.ZodRawShape>(shape: Shape): Pick<z.ZodObject<Shape>, '~standard'> {
  const { jsonSchema, validate, vendor } = z.object(shape)['~standard'];
  const input: typeof jsonSchema.input = (options) =>
    Object.fromEntries(Object.entries(jsonSchema.input(options)).filter(([name]) => name !== '$schema'));
  return { '~standard': { version: 1, vendor, validate, jsonSchema: { ...jsonSchema, input } } };
}
