/**
 * Describes whether an ADR (a "record") is unshared, a draft, shared or merged, for the lens above it. This module has
 * no side effects.
 */

import { shellCommand } from '../../core/base/shell-quote';
import { HELD_LABELS } from '../../core/model/entry/held-files';
import type { ShareState } from '../../core/model/entry/share-state';
import { getStateLabel, type LifecycleFields } from '../../core/model/entry/stage';
import { toPlainTitle, toSingleLine } from '../../core/model/entry/untrusted-text';
import { capitalize } from '../../core/model/fields/labels';
import type { ProjectRecord } from '../project/read-records';

export interface RecordState {
  readonly text: string;
  /** The next step, if there is one. */
  readonly action?: 'share' | 'copyLink' | undefined;
}

const MAX_NAME_LENGTH = 40;

const UNSENT_TEXTS: Readonly<Partial<Record<ShareState, string>>> = {
  pending: 'Queued',
  edited: 'Edit not shared',
  rejected: 'Rejected by the hub',
  diverged: 'Conflicts with a newer version',
  retracted: 'Retracted',
};

function describePrivateRecord({ entry }: ProjectRecord): string {
  if (entry.source === 'record' || entry.share_state === 'retracted') return 'Private';
  if (entry.mirrored === true) return 'Private · readers have it until this is merged';
  return `Private · readers have it until you run: ${shellCommand`ctx retract ${entry.number ?? entry.id}`}`;
}

/** @param shared the record as other projects get it */
export function describeRecordState(record: ProjectRecord, shared: LifecycleFields = record.entry): RecordState {
  const { entry, actions, unmergedSuccessor: successor } = record;
  if (record.isPrivate === true) return { text: describePrivateRecord(record) };

  const { draft, proposed, mirrored, merged } = shared;
  const action = actions.find((name) => name === 'share');
  const published = (mirrored ?? merged) ? 'Merged' : 'Shared';
  // `held` says why the hub doesn't show the merged text, for example because it may have a secret.
  if (entry.held !== undefined) return { text: `Merged · ${capitalize(HELD_LABELS[entry.held])}` };
  // The ADR was found only in its file, and not on the hub.
  if (entry.source === 'record') return { text: 'Not shared', action };

  const unsent = entry.share_state && UNSENT_TEXTS[entry.share_state];
  // A replacement is the reason for an edited status, so it is shown instead. It must not hide a share that has failed.
  const mayShowReplacement = unsent === undefined || entry.share_state === 'edited';
  if (successor !== undefined && shared.stage !== 'draft' && mayShowReplacement) {
    const name = successor.label ?? toPlainTitle(successor.title, MAX_NAME_LENGTH);
    const isUnshared = successor.source === 'record' || successor.dormant === true;
    return { text: `${published} · ${isUnshared ? 'Unshared' : 'Draft'} replacement: ${name}`, action };
  }
  if (unsent !== undefined) return { text: unsent, action };
  if (shared.stage === 'obsolete' && draft === undefined) return { text: capitalize(getStateLabel(shared) ?? '') };
  if (draft?.branch === undefined) return { text: published };

  if (draft.withdrawn ?? draft.expired) return { text: `Draft ${draft.withdrawn ? 'withdrawn' : 'expired'}`, action };
  const place = draft.branch === '' ? '' : ` on ${toSingleLine(draft.branch, MAX_NAME_LENGTH)}`;
  if (proposed === undefined) return { text: `Draft${place}`, action: 'copyLink' };
  const change = proposed.declaredStage === 'obsolete' ? 'retirement' : 'edit';
  return { text: `${published} · Draft ${change}${place}`, action: 'copyLink' };
}
