/** Descriptions and input schemas for the MCP search and read tools, shared by `ctx mcp` and the hub. */

import * as z from 'zod';
import { ENTRY_TYPES } from '../../model/entry/entry';
import { toSingleLine } from '../../model/entry/untrusted-text';

export const READ_ONLY = { readOnlyHint: true, openWorldHint: false };

const SEARCH_HELP = `Search the decisions (with rationale), learnings, conventions and tasks of this project and the team's other projects. \
Call it before you choose a design, library, name, format or API style, \
and whenever something behaves unexpectedly: another project may have solved it.

Use many search terms: words from the task, synonyms and technology names ("date time timestamp timezone UTC ISO 8601"). \
Any term can match, and rare terms rank highest. Text in "double quotes" must match exactly. \
Also finds guides (READMEs, docs).`;

export const SEARCH_TOOL = { title: 'Search team knowledge', description: SEARCH_HELP, annotations: READ_ONLY };
export const SEARCH_INPUT = {
  query: z.string().min(1).max(1_000).describe('search terms, as many as are relevant'),
  type: z
    .enum([...ENTRY_TYPES, 'guide'])
    .optional()
    .describe('only results of this type'),
  project: z.string().max(100).optional().describe('only results from this project'),
  since: z.iso.date().optional().describe('only entries since this date, YYYY-MM-DD'),
  limit: z.int().min(1).max(50).optional().describe('maximum number of entries; omit it for the best few results'),
};

export const READ_TOOL = {
  title: 'Read team entries',
  description:
    "Read entries and guides by the IDs that other tools return, with each entry's newest replies. Add #heading to an ID to read one section. Cite the ID when you rely on it.",
  annotations: READ_ONLY,
};
export const READ_INPUT = { ids: z.array(z.string().min(1).max(200)).min(1).max(20) };

const MAX_LISTED_NAMES = 20;
const MAX_NAME_LENGTH = 60;

export type ToolInput<Args> = Args & {
  /** Names the arguments that the tool lacks. Rejecting them would break calls that have always worked. */
  readonly warning: string | undefined;
};

function describeUnknownArguments(input: unknown, acceptedNames: readonly string[]): string | undefined {
  if (typeof input !== 'object' || input === null) return undefined;
  const unknownNames = Object.keys(input).filter((name) => !acceptedNames.includes(name));
  if (unknownNames.length === 0) return undefined;

  const listed = unknownNames.slice(0, MAX_LISTED_NAMES).map((name) => `"${toSingleLine(name, MAX_NAME_LENGTH)}"`);
  if (unknownNames.length > listed.length) listed.push(`and ${unknownNames.length - listed.length} more`);
  const noun = unknownNames.length === 1 ? 'argument' : 'arguments';
  return `Ignored unknown ${noun}: ${listed.join(', ')}. This tool takes ${acceptedNames.join(', ')}.`;
}

/**
 * Builds a tool's input schema. Omits `$schema`, because a client may fetch the schema's URL, and drop the tool if
 * the request fails.
 */
export function toInputSchema<Shape extends z.ZodRawShape>(
  shape: Shape,
): Pick<z.ZodType<ToolInput<z.infer<z.ZodObject<Shape>>>>, '~standard'> {
  const schema = z.object(shape);
  const { jsonSchema, vendor } = schema['~standard'];
  const buildInputSchema: typeof jsonSchema.input = (options) =>
    Object.fromEntries(Object.entries(jsonSchema.input(options)).filter(([name]) => name !== '$schema'));

  const validate = (input: unknown) => {
    const warning = describeUnknownArguments(input, Object.keys(shape));
    const result = schema.safeParse(input);
    if (result.success) return { value: { ...result.data, warning } };
    // A required argument is often missing because it was passed under another name.
    return { issues: warning === undefined ? result.error.issues : [...result.error.issues, { message: warning }] };
  };
  return { '~standard': { version: 1, vendor, validate, jsonSchema: { ...jsonSchema, input: buildInputSchema } } };
}
