/**
 * Determines an entry's "declared stage": whether its own text says that it is proposed, current or obsolete. The
 * entry's actual stage also depends on drafts and on other entries. See `lifecycle/decide-stage.ts`.
 */

import { STATUS_MARKER } from '../fields/markers';
import { parseEntryText, listWrittenLines, getField } from '../fields/parse';
import type { DeclaredStage } from '../fields/status';
import type { EntryType } from './entry-types';

/** The inputs that determine an entry's status. An entry with a newer version is always obsolete. */
interface StatusInputs {
  /** Normalized content. The first line is the title. */
  readonly content: string;
  readonly superseded_by?: string | undefined;
  readonly type?: EntryType | undefined;
  /** The status cached when the entry was received. */
  readonly declaredStage?: DeclaredStage | undefined;
}

/** Reads the status in the shared version of a finished task. A decision that is marked "Done" is still current. */
export const findFinishedState = (content: string): string | undefined =>
  listWrittenLines(content, STATUS_MARKER).find((status) => status === 'Done' || status === 'Skipped');

export function getDeclaredStage({ content, superseded_by, type, declaredStage }: StatusInputs): DeclaredStage {
  if (superseded_by !== undefined) return 'obsolete';
  if (declaredStage !== undefined) return declaredStage;
  return type === 'task' && findFinishedState(content) !== undefined ? 'obsolete' : parseEntryText(content).getStage();
}

/** "Superseded by the new API" counts as superseded, although it refers to no entry. */
export const isRetiredButNotSuperseded = (entry: { readonly type: EntryType; readonly content: string }): boolean =>
  getDeclaredStage(entry) === 'obsolete' && !isSuperseded(entry.content);

export const isSuperseded = (content: string): boolean =>
  getField(content, 'status')?.startsWith('Superseded') === true;
