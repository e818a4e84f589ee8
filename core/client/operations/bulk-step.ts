/** Decides what a bulk share does with an entry that sections follow. */

import { formatLeftOutNotice } from '../../model/context-files/section-notes';
import type { PublishedEntry } from '../../model/entry/entry';
import type { ProjectItem } from '../share-states/project-item';
import type { Step } from './change';
import { requireWholeEntry, toSendingStep, toStep } from './share-rules';

/**
 * A section below an entry that readers already have holds nothing back, so it mustn't fail every later script or job.
 * That step has only a notice in `held`, and the sections, which a person can still join.
 */
export function toBulkStep(item: ProjectItem, version: PublishedEntry): Step {
  const { title, state, versions, leftOutSections, awaitedId } = item;
  const isUnchanged = state === 'shared' || version.id === versions.at(-1)?.id;
  if (leftOutSections !== undefined && isUnchanged)
    return { ...toStep(item), leftOutSections, held: formatLeftOutNotice(title, leftOutSections) };
  return requireWholeEntry(item, { ...toSendingStep(item, version), awaitedId });
}
