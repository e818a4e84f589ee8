/**
 * `mirrors.json`: the repositories that this hub process mirrors. A pass is one run of a mirror, which reads the
 * repository and publishes what has changed.
 */

import * as z from 'zod';
import { commitSchema } from '../../core/model/protocol/mirror';
import { projectSchema } from '../../core/model/protocol/schemas';
import { MIRROR_PREFIX } from '../state/shared-items';
import { keptLinesSchema } from '../withholding/kept-lines';
import type { ListFile } from './list-file';

/** The point in the branch and in the log after which a mirror publishes records as documents. */
const baselineSchema = z.object({
  commit: commitSchema.optional(),
  sequence: z.number(),
  /** Whether the files that haven't changed since then wait for `ctx hub mirror --reread`. */
  keepsText: z.boolean(),
});
export type Baseline = Readonly<z.infer<typeof baselineSchema>>;

const pauseSchema = z.enum(['missing', 'private', 'excluded']);
export type Pause = z.infer<typeof pauseSchema>;

/** A mirror's repository in an organization that the hub follows. */
const membershipSchema = z.object({
  /** The organization's address. */
  organization: z.string(),
  /** The repository's ID at the code host, which stays the same after a rename. */
  id: z.number(),
  /** Whether the host had archived it when the hub last acted. The hub overrides an operator only if that changes. */
  archived: z.boolean().optional(),
  pause: pauseSchema.optional(),
});
export type Membership = Readonly<z.infer<typeof membershipSchema>>;

export const mirrorSettingsSchema = z.object({
  project: projectSchema,
  url: z.string(),
  branch: z.string(),
  /** Whether `branch` changes along with the host's default branch. If that isn't known, a change is only reported. */
  followsDefault: z.boolean().optional(),
  /** The project's folder in the repository, or '' for the root. */
  folder: z.string(),
  /** Where the decision records are, relative to the project. If empty, each pass looks for them. */
  records: z.array(z.string()).readonly(),
  /** The identifier that the repository's clones register with. */
  repository: z.string().optional(),
  /** If this is missing, `findBaseline` places it at the mirror's last pass. */
  baseline: baselineSchema.optional(),
  member: membershipSchema.optional(),
  /** Whether it publishes guides. Undefined means no, and that an operator hasn't been asked. */
  guides: z.boolean().optional(),
  /** Whether the operator agreed to all guides, including future ones, and not only to `agreedGuides`. */
  allGuides: z.boolean().optional(),
  /** The only pages that may be published without `allGuides`. Missing until a pass has listed them. */
  agreedGuides: z.array(z.string()).readonly().optional(),
  /** The paths and globs from `--add-guides`. */
  addedGuides: z.array(z.string()).readonly().optional(),
  /** Like `guides`, for images. */
  images: z.boolean().optional(),
  /** Whether the operator agreed to the images of all entries, not only of ADRs. */
  allImages: z.boolean().optional(),
  /** The commit in which a pass last checked `excludeGuides`. */
  guideCommit: commitSchema.optional(),
  /**
   * Set while an item of `excludeGuides` has stopped matching, as after a rename. Only these pages may then be
   * published. The list is stored here because the guide index can be deleted at any time.
   */
  pinnedPaths: z.array(z.string()).readonly().optional(),
  /** The records with chapters that readers didn't get, also once they are deleted. */
  unpublishedRecords: z.array(z.string()).readonly().optional(),
  /** The files that must not take the place of a deleted image. */
  shadowedImages: z.array(z.string()).readonly().optional(),
  /** Hashes of the ADR template's lines that weren't withheld when a pass first saw them. */
  templateLines: z.array(z.string()).readonly().optional(),
});
export type MirrorSettings = Readonly<z.infer<typeof mirrorSettingsSchema>>;

/** Whether the consent to guides was stored without `allGuides`. A mirror then publishes only its `agreedGuides`. */
export const hasLimitedGuides = ({ guides, allGuides }: Pick<MirrorSettings, 'guides' | 'allGuides'>): boolean =>
  guides === true && allGuides !== true;

/** Whether the consent to images was stored without `allImages`. It then covers only those of guides and ADRs. */
export const hasLimitedImages = ({ images, allImages }: Pick<MirrorSettings, 'images' | 'allImages'>): boolean =>
  images === true && allImages !== true;

const storedMirrorSchema = mirrorSettingsSchema.extend({
  /** The ID of the project's repository client. It changes when another node takes the mirror over. */
  publisher: z.string(),
  /** The log's head after the mirror last published. A log without this position has been restored. */
  position: z.object({ sequence: z.number(), digest: z.string() }),
  /** The keys of the held-back texts that an operator has released. */
  allowed: z.array(z.string()).readonly(),
  /** Missing until a pass has read the guides. */
  keptLines: keptLinesSchema.optional(),
  paused: z.boolean(),
  /** Set from a resume until its first pass, which publishes again what the restore has lost. */
  isResending: z.boolean().optional(),
  /** The node that runs it, while the nodes share their mirrors. */
  runner: z.string().optional(),
});
export type StoredMirror = Readonly<z.infer<typeof storedMirrorSchema>>;

export const MIRROR_LIST: ListFile<StoredMirror> = {
  name: 'mirrors',
  format: 1,
  sharedPrefix: MIRROR_PREFIX,
  itemSchema: storedMirrorSchema,
  getKey: ({ project }) => project,
  consequence: 'no mirror is running',
};

/**
 * Pauses a mirror for a backup or a restore, and forgets what an operator has released. The older log lacks later
 * redactions, so a pass would publish their text again.
 */
export const pauseMirror = (mirror: StoredMirror): StoredMirror => ({ ...mirror, paused: true, allowed: [] });
