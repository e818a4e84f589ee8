/** Decides what a bulk share does with an entry that sections follow. */

import { formatLeftOutNotice } from '../../model/context-files/section-notes';
import type { PublishedEntry } from '../../model/entry/entry';
import type { ProjectItem } from '../share-states/project-item';
import type { Step } from './change';
import { requireWholeEntry, toSendingStep, toStep } from './share-rules';

/**
 * Plans sending one item of a bulk share. An entry is normally refused if sections below it would be left out. But if
 * readers already have the entry's text, nothing is waiting, and a refusal would fail every later script or job. The
 * step then has only a notice in `held`, and the sections, which a person can still join.
 */
export function toBulkStep(item: ProjectItem, version: PublishedEntry): Step {
  const { title, state, versions, leftOutSections, awaitedId } = item;
  const isUnchanged = state === 'shared' || version.id === versions.at(-1)?.id;
  if (leftOutSections !== undefined && isUnchanged)
    return { ...toStep(item), leftOutSections, held: formatLeftOutNotice(title, leftOutSections) };
  return requireWholeEntry(item, { ...toSendingStep(item, version), awaitedId });
}
