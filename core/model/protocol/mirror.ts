/** What a hub tells its clients about a mirrored project. Only operators see the repository's address and Git's errors. */

import * as z from 'zod';
import { ENTRY_TYPES } from '../entry/entry';
import { HELD_STATES } from '../entry/held-files';
import { projectSchema } from './schemas';

const singleLineSchema = z.string().regex(/^\P{Cc}{0,255}$/u, 'must be one line of at most 255 characters');

export const commitSchema = z.string().regex(/^[0-9a-f]{40}([0-9a-f]{24})?$/, 'must be a full commit ID');

export const mirrorSourceSchema = z.object({
  branch: singleLineSchema.min(1),
  /** The identifier that the repository's clones register with. */
  repository: singleLineSchema.optional(),
  /** The project's folder in the repository. Absent or empty for the root. */
  folder: singleLineSchema.optional(),
});
export type MirrorSource = Readonly<z.infer<typeof mirrorSourceSchema>>;

export const mirrorInfoSchema = mirrorSourceSchema.extend({
  project: projectSchema,
  /** The last commit that was published in full. */
  commit: commitSchema.optional(),
  /** When the mirror was last known to be up to date, to within a few minutes. */
  checked_at: z.string().optional(),
  /** Whether readers may lack what was merged. */
  stale: z.boolean(),
  /** Set if the hub no longer follows the repository. */
  archived: z.literal(true).optional(),
});
export type MirrorInfo = Readonly<z.infer<typeof mirrorInfoSchema>>;

/**
 * Tells readers that an entry's file has changed on the mirrored branch, but that the hub hasn't published the change.
 * See `HeldFiles`.
 */
export const readerNoteSchema = z.object({ id: z.string(), type: z.enum(ENTRY_TYPES), state: z.enum(HELD_STATES) });
export type ReaderNote = Readonly<z.infer<typeof readerNoteSchema>>;

/** A later version may add states. */
export const heldFilesSchema = z.record(z.string(), z.enum(HELD_STATES).catch('changed'));
