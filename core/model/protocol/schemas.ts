/** Defines the schemas shared by messages and files, and formats validation errors for display. */

import * as z from 'zod';
import { type ErrorCode, HubError } from '../../base/errors';
import { MAX_ID_LENGTH, MAX_PROJECT_LENGTH } from '../../base/limits';
import { MAX_DONE_MENTIONS } from '../entry/done-mentions';
import { ENTRY_TYPES, isProjectName } from '../entry/entry';
import { MAX_CONVERSATIONS } from '../entry/positions';
import { DIGEST_PATTERN } from './log-line';
import type { ClientAccess } from './read-access';

export const cursorSchema = z.object({ sequence: z.int().min(0), digest: z.string().regex(DIGEST_PATTERN) });

export const projectSchema = z.string().refine(isProjectName, 'is not a valid project name');

/** Far beyond any log, and small enough for exact sums. */
const MAX_POSITION = 2 ** 48;

/** See `DoneMentions`. */
export const doneMentionsSchema = () =>
  z.object({
    mentions: z
      .array(z.object({ sequence: z.int().min(1), at: z.iso.datetime({ precision: 3 }) }))
      .max(MAX_DONE_MENTIONS),
  });

/** See `ConversationPositions`. */
export function positionsSchema() {
  const position = z.object({ sequence: z.int().min(1).max(MAX_POSITION), at: z.iso.datetime({ precision: 3 }) });
  const entry = z
    .string()
    .regex(/^[a-z0-9._-]+\/[\w.:-]+$/)
    .max(MAX_PROJECT_LENGTH + 1 + MAX_ID_LENGTH);
  return z
    .array(z.object({ entry, read: position, done: position.optional() }))
    .max(MAX_CONVERSATIONS)
    .readonly();
}

export const accessSchema = z.object({
  pending: z.literal(true).optional(),
  types: z.array(z.enum(ENTRY_TYPES)).min(1).optional(),
  origins: z.array(projectSchema).min(1).optional(),
});

/** The operator's changes to a client's access; `all` removes its previous limits. */
export const limitsSchema = accessSchema.omit({ pending: true }).extend({ all: z.literal(true).optional() });

/**
 * Access settings as reported by a hub. A newer hub may grant access to entry types that this version doesn't
 * recognize.
 */
export const reportedAccessSchema = z.object({
  pending: z.literal(true).optional(),
  types: z.array(z.string()).optional(),
  origins: z.array(z.string()).optional(),
}) as unknown as z.ZodType<ClientAccess>;

/** Formats a property path in JavaScript notation: `clients[0].project`. */
function formatPropertyPath(path: readonly PropertyKey[]): string {
  const segments = path.map((key) => (typeof key === 'number' ? `[${key}]` : `.${String(key)}`));
  return segments.join('').replace(/^\./, '');
}

/** The maximum number of errors to report. A corrupt message could produce thousands of errors. */
const MAX_REPORTED_ERRORS = 5;

/** Describes a validation error in one line, such as `watermark.length: Invalid input: expected number`. */
export function describeSchemaError(error: z.ZodError): string {
  return error.issues
    .slice(0, MAX_REPORTED_ERRORS)
    .map(({ path, message }) => (path.length === 0 ? message : `${formatPropertyPath(path)}: ${message}`))
    .join('; ');
}

/**
 * Validates a value.
 * @param errorPrefix the start of the error message
 * @throws HubError with the given code
 */
export function parseWithSchema<T>(schema: z.ZodType<T>, value: unknown, code: ErrorCode, errorPrefix: string): T {
  const result = schema.safeParse(value);
  if (result.success) return result.data;
  throw new HubError(code, `${errorPrefix}: ${describeSchemaError(result.error)}.`, { cause: result.error });
}
